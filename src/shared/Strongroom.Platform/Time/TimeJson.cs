using System.Text.Json.Serialization;

namespace Strongroom.Files;

/// <summary>The serializer of <see cref="TimeRecord"/>, generated at build time.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(TimeRecord))]
internal sealed partial class TimeJson : JsonSerializerContext;
