using System.Text.Json.Serialization;
using Strongroom.Deployment.Backups.Stores;

namespace Strongroom.Deployment.Backups.Offsite;

/// <summary>Reads and writes the files that name a region's present and former stores.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true, UseStringEnumConverter = true)]
[JsonSerializable(typeof(RegionRecord))]
[JsonSerializable(typeof(FormerStores.Originals))]
internal sealed partial class RegionJson : JsonSerializerContext;
