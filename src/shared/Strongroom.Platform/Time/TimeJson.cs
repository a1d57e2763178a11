using System.Text.Json.Serialization;

namespace Strongroom.Files;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(TimeRecord))]
internal sealed partial class TimeJson : JsonSerializerContext;
