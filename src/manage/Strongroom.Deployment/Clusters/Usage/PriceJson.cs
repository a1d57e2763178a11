using System.Text.Json.Serialization;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Deployment.Clusters.Usage;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true)]
[JsonSerializable(typeof(PriceList))]
public sealed partial class PriceJson : JsonSerializerContext;
