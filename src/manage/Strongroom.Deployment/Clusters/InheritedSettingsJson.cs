using System.Text.Json.Serialization;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Deployment.Clusters;

[JsonSourceGenerationOptions(
    WriteIndented = true,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(InheritedSettings))]
internal sealed partial class InheritedSettingsJson : JsonSerializerContext;
