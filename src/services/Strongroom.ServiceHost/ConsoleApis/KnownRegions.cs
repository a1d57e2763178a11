using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Aws.Signatures;
using Strongroom.Kms;

namespace Strongroom.ServiceHost.ConsoleApis;

/// <summary>The operation ListRegions. Every name of a region is valid, so it lists those with backups, or with KMS keys of an account.</summary>
internal static class KnownRegions
{
    public static JsonObject Write(Layout layout, IEnumerable<KmsServer> servers, string account)
    {
        var withBackups = Directory.Exists(layout.Regions) ? Directory.GetDirectories(layout.Regions).Select(Path.GetFileName).OfType<string>() : [];
        var regions = withBackups.Union(servers.SelectMany(kms => kms.RegionsOf(account))).Where(RegionName.IsValid);
        return new JsonObject { ["Regions"] = Members.Array(regions.Select(region => (JsonNode)region)) };
    }
}
