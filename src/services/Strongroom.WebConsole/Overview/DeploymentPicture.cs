using Strongroom.WebConsole.Clusters;

namespace Strongroom.WebConsole.Overview;

/// <summary>The deployment as a picture: servers, clusters with their zones and stores, and regions. Each part has its state and a link.</summary>
internal static class DeploymentPicture
{
    public static async Task<Html> OfAsync(Visit visit, OverviewData seen)
    {
        var clusters = seen.Clusters ?? [];
        var others = seen.PartsOf("store").Select(store => store.Text("Cluster")).Except(clusters.Select(cluster => cluster.Id));
        List<Html> regions = [];
        foreach (var region in await RegionMenu.ListAsync(visit))
        {
            regions.Add(Region(region, seen, region == visit.Region ? seen.Keys : await OverviewData.CountKeysAsync(visit, region)));
        }

        Html?[] tiers =
        [
            Tier("Servers", [.. seen.PartsOf("server").Select(server => Node(server))]),
            Tier(
                "Clusters",
                [
                    .. seen.Clusters is [] ? [Link("clusters", "There are no clusters yet for your account in this region.")] : Array.Empty<Html>(),
                    .. clusters.Select(cluster => Cluster(cluster, seen)),
                    .. others.Select(id => OtherCluster(id, seen)),
                ]
            ),
            Tier("Regions", [.. regions]),
        ];
        return $"""<div class="picture">{tiers}</div>""";
    }

    private static Html? Tier(string name, Html[] parts) => When(parts.Length > 0, $"""<h3>{name}</h3><div class="tier">{parts}</div>""");

    private static Html Node(string address, Html name, Html state) => $"""<a class="node" href="{address}"><span>{name}</span>{state}</a>""";

    private static Html Node(JsonNode part, string note = "") => Node("health", $"{part.Text("Name")} {Quiet(note)}", Badge(part.Text("State")));

    private static Html Box(Html heading, Html content) => $"""<div class="box"><div class="actions">{heading}</div>{content}</div>""";

    private static Html Store(string cluster, OverviewData seen) =>
        Join(seen.PartsOf("store").Where(store => store.Text("Cluster") == cluster).Select(store => Node(store, store.Text("Detail"))));

    private static Html Cluster(ShownCluster cluster, OverviewData seen)
    {
        var zones = cluster
            .Hsms.GroupBy(hsm => hsm.Text("AvailabilityZone"))
            .OrderBy(zone => zone.Key, StringComparer.Ordinal)
            .Select(zone => H($"""<div class="zone">{Quiet("Zone " + zone.Key)}{zone.Select(Hsm)}</div>"""));
        return Box(
            Join(Link(cluster.Address(), cluster.Name), Badge(cluster.State)),
            cluster.Hsms.Length == 0 ? Quiet("No HSM") : H($"""<div class="zones">{zones}</div>{When(!cluster.IsNew, Store(cluster.Id, seen))}""")
        );

        // The API reports a failed HSM only after a while.
        Html Hsm(JsonNode hsm)
        {
            var now = cluster.IsNew ? null : seen.PartsOf("hsm").FirstOrDefault(part => part.Text("Name") == hsm.Text("HsmId"));
            return Node(cluster.Address(), hsm.Text("HsmId"), Badge((hsm.Text("State") == "ACTIVE" ? now ?? hsm : hsm).Text("State")));
        }
    }

    // The API does not show the person this cluster, for example because it belongs to another account or region.
    private static Html OtherCluster(string id, OverviewData seen) =>
        Box(id, $"""<div class="zones">{seen.PartsOf("hsm").Where(hsm => hsm.Text("Cluster") == id).Select(hsm => Node(hsm))}</div>{Store(id, seen)}""");

    private static Html Region(string region, OverviewData seen, int? keys)
    {
        var backups = seen.PartsOf("backups").Where(part => part.Text("Name") == region).ToArray();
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
