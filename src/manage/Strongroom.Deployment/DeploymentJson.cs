using System.Text.Json.Serialization;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.Deployment;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true, UseStringEnumConverter = true)]
[JsonSerializable(typeof(DeploymentRecord))]
[JsonSerializable(typeof(ClientConfiguration))]
[JsonSerializable(typeof(DevelopmentRecord))]
[JsonSerializable(typeof(KmipCertificateDates.Row[]))]
internal sealed partial class DeploymentJson : JsonSerializerContext;
