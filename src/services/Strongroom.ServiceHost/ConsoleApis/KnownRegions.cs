using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Aws.SigV4;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Kms;

namespace Strongroom.ServiceHost.ConsoleApis;

/// <summary>The operation ListRegions. Every name of a region is valid, so it lists those with backups, or with KMS keys of an account.</summary>
internal static class KnownRegions
{
    public static JsonObject Write(ControlPlaneClient control, IEnumerable<KmsServer> servers, string account)
    {
        var withBackups = control.Ask(ControlRequests.ListBackupRegions);
        var regions = withBackups.Union(servers.SelectMany(kms => kms.RegionsOf(account))).Where(RegionName.IsValid);
        return new JsonObject { ["Regions"] = Members.Array(regions.Select(region => (JsonNode)region)) };
    }
}
