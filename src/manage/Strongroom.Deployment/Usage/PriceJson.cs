using System.Text.Json.Serialization;

namespace Strongroom.Deployment.Usage;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true)]
[JsonSerializable(typeof(PriceList))]
public sealed partial class PriceJson : JsonSerializerContext;
