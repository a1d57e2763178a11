using Strongroom.WebConsole.Clusters;

namespace Strongroom.WebConsole.Overview;

/// <summary>The deployment as a picture: servers, clusters with their zones and stores, and regions. Each part has its state and a link.</summary>
internal static class DeploymentPicture
{
    public static async Task<Html> OfAsync(Visit visit, OverviewData data)
    {
        var clusters = data.Clusters ?? [];
        var unlistedIds = data.PartsOf("store").Select(store => store.Text("Cluster")).Except(clusters.Select(cluster => cluster.Id));
        List<Html> regions = [];
        foreach (var region in await RegionMenu.ListAsync(visit))
        {
            var keys = region == visit.Region ? data.Keys : await OverviewData.CountKeysAsync(visit, region);
            regions.Add(RenderRegion(region, data, keys));
        }

        Html[] boxes = [.. clusters.Select(cluster => RenderCluster(cluster, data)), .. unlistedIds.Select(id => RenderUnlistedCluster(id, data))];
        var noClusters = Link("clusters", "There are no clusters yet for your account in this region.");
        Html?[] tiers =
        [
            Tier("Servers", [.. data.PartsOf("server").Select(server => Node(server))]),
            Tier("Clusters", data.Clusters is [] ? [noClusters, .. boxes] : boxes),
            Tier("Regions", [.. regions]),
        ];
        return $"""<div class="picture">{tiers}</div>""";
    }

    private static Html? Tier(string name, Html[] parts) => When(parts.Length > 0, $"""<h3>{name}</h3><div class="tier">{parts}</div>""");

    private static Html Node(string address, Html name, Html state) => $"""<a class="node" href="{address}"><span>{name}</span>{state}</a>""";

    private static Html Node(JsonNode part, string note = "") => Node("health", $"{part.Text("Name")} {Quiet(note)}", Badge(part.Text("State")));

    private static Html Box(Html heading, Html content) => $"""<div class="box"><div class="actions">{heading}</div>{content}</div>""";

    private static Html RenderStores(string cluster, OverviewData data) =>
        Join(data.PartsOf("store").Where(store => store.Text("Cluster") == cluster).Select(store => Node(store, store.Text("Detail"))));

    private static Html RenderCluster(ShownCluster cluster, OverviewData data)
    {
        var zones = cluster
            .Hsms.GroupBy(hsm => hsm.Text("AvailabilityZone"))
            .OrderBy(zone => zone.Key, StringComparer.Ordinal)
            .Select(zone => H($"""<div class="zone">{Quiet("Zone " + zone.Key)}{zone.Select(Hsm)}</div>"""));
        return Box(
            Join(Link(cluster.Address(), cluster.Name), Badge(cluster.State)),
            cluster.Hsms.Length == 0 ? Quiet("No HSM") : H($"""<div class="zones">{zones}</div>{When(!cluster.IsNew, RenderStores(cluster.Id, data))}""")
        );

        // The API reports a failed HSM only after a while. So for an active HSM, the deployment's report is preferred.
        Html Hsm(JsonNode hsm)
        {
            var reported = cluster.IsNew ? null : data.PartsOf("hsm").FirstOrDefault(part => part.Text("Name") == hsm.Text("HsmId"));
            var source = reported is not null && hsm.Text("State") == "ACTIVE" ? reported : hsm;
            return Node(cluster.Address(), hsm.Text("HsmId"), Badge(source.Text("State")));
        }
    }

    // Renders a cluster that the API does not list for this person, such as one in another account or region.
    private static Html RenderUnlistedCluster(string id, OverviewData data)
    {
        var nodes = data.PartsOf("hsm").Where(hsm => hsm.Text("Cluster") == id).Select(hsm => Node(hsm));
        return Box(id, $"""<div class="zones">{nodes}</div>{RenderStores(id, data)}""");
    }

    private static Html RenderRegion(string region, OverviewData data, int? keys)
    {
        var backups = data.PartsOf("backups").Where(part => part.Text("Name") == region).ToArray();
        var states = backups.Select(part => part.Text("State")).Distinct();
        var notes = backups.Select(part => part.Text("Note")).Where(note => note.Length > 0);
        return Box(
            Link(To("./", ("region", region)), region),
            Join(
                When(keys is not null, Node(To("keys", ("region", region)), "Keys", Badge(Count(keys ?? 0), "quiet"))),
                Join(states.Select(state => Node("backups", "Backups", Badge(state)))),
                Join(notes.Select(note => Hint(note)))
            )
        );
    }
}
