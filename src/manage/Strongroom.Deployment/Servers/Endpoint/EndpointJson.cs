using System.Text.Json.Serialization;

namespace Strongroom.Deployment.Servers.Endpoint;

/// <summary>Reads and writes endpoint.json.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true, UseStringEnumConverter = true)]
[JsonSerializable(typeof(EndpointRecord))]
internal sealed partial class EndpointJson : JsonSerializerContext;
