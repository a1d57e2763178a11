using System.Text.Json.Serialization;

namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>The serializer of <see cref="ApiRecord"/>, generated at build time.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    UseStringEnumConverter = true
)]
[JsonSerializable(typeof(ApiRecord))]
internal sealed partial class ApiJson : JsonSerializerContext;
