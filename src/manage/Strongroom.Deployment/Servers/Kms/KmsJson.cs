using System.Text.Json.Serialization;

namespace Strongroom.Deployment.Servers.Kms;

/// <summary>Reads and writes kms.json.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true, UseStringEnumConverter = true)]
[JsonSerializable(typeof(KmsRecord))]
internal sealed partial class KmsJson : JsonSerializerContext;
