using System.Text.Json.Serialization;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Deployment.Clusters.Certificates;

/// <summary>Reads and writes the dates of KMIP certificates.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true, UseStringEnumConverter = true)]
[JsonSerializable(typeof(KmipCertificateDates.Row[]))]
internal sealed partial class KmipDatesJson : JsonSerializerContext;
