using System.Text.Json.Serialization;

namespace Strongroom.Deployment;

/// <summary>Reads and writes strongroom.json and the configuration of clients.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true, UseStringEnumConverter = true)]
[JsonSerializable(typeof(DeploymentRecord))]
[JsonSerializable(typeof(ClientConfiguration))]
internal sealed partial class DeploymentJson : JsonSerializerContext;
