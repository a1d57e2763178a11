using System.Text.Json.Serialization;

namespace Strongroom.Deployment.Clusters.Usage;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true)]
[JsonSerializable(typeof(PriceList))]
public sealed partial class PriceJson : JsonSerializerContext;
