using System.Text.Json.Serialization;

namespace Strongroom.Deployment.Backups.Catalog;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(ClusterChoices.ClusterValues))]
[JsonSerializable(typeof(BackupChoices.BackupValues))]
internal sealed partial class ChoicesJson : JsonSerializerContext;
