using System.Text.Json.Serialization;

namespace Strongroom.Deployment.Backups.Catalog;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    UseStringEnumConverter = true
)]
[JsonSerializable(typeof(ApiRecord))]
internal sealed partial class ApiJson : JsonSerializerContext;
