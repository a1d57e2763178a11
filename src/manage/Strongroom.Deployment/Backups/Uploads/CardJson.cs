using System.Text.Json.Serialization;

namespace Strongroom.Deployment.Backups.Uploads;

/// <summary>Reads and writes the cards of stored backups.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    UseStringEnumConverter = true
)]
[JsonSerializable(typeof(StoredBackupCard))]
internal sealed partial class CardJson : JsonSerializerContext;
