using System.Text.Json.Serialization;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Uploads;

/// <summary>Reads and writes the files that name a region's present and former repositories.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true, UseStringEnumConverter = true)]
[JsonSerializable(typeof(RegionRecord))]
[JsonSerializable(typeof(FormerRepositoryFiles.Originals))]
internal sealed partial class RegionJson : JsonSerializerContext;
