using System.Text.Json.Serialization;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.Deployment.Setup.Development;

/// <summary>Reads and writes the record of a deployment in development mode.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true, UseStringEnumConverter = true)]
[JsonSerializable(typeof(DevelopmentRecord))]
internal sealed partial class DevelopmentJson : JsonSerializerContext;
