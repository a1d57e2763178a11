using System.Text.Json.Serialization;

namespace Strongroom.Deployment.Hsms.Pool;

/// <summary>Reads and writes hosts.json.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true, UseStringEnumConverter = true)]
[JsonSerializable(typeof(PoolRecord))]
internal sealed partial class PoolJson : JsonSerializerContext;
