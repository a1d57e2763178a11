using Strongroom.WebConsole.Activity;
using Strongroom.WebConsole.Keys;

namespace Strongroom.WebConsole.Overview;

/// <summary>The first page. It follows the person's permissions: the deployment's state, tasks and recent changes, or the keys that they can use.</summary>
internal static class OverviewPage
{
    public const string Section = "Overview";

    public static async Task<Reply> ShowAsync(Visit visit)
    {
        var seen = await OverviewData.ReadAsync(visit);
        var tasks = seen.Outage is null ? await Tasks.OfAsync(visit) : null;
        var hasPicture = seen.Report is not null || seen.Clusters is not null;
        var body = Join(
            await Attention.OfAsync(visit, seen),
            tasks,
            When(hasPicture || tasks is not null, Tiles(seen)),
            seen is { Report: null, Outage: null } ? await WorkAsync(visit, tasks is not null) : null,
            hasPicture ? Card("Deployment", await DeploymentPicture.OfAsync(visit, seen)) : null,
            seen.Report is { } report
                ? Join(
                    Card("The last hour", LoadCharts.Of(report.Items("Load"), visit.Site.Time.GetUtcNow())),
                    Card("This month", Usage(report.Items("Usage")))
                )
                : null
        );
        return new Page(Section, Section, body) { Commands = seen.Report is null ? [] : ["strongroom status", "strongroom doctor", "strongroom usage"] };
    }

    private static async Task<Html?> WorkAsync(Visit visit, bool hasTasks)
    {
        if (!hasTasks)
        {
            return await UseKeyPage.CardsAsync(visit);
        }

        return await visit.MayAsync("cloudtrail:LookupEvents") ? await ActivityPage.RecentChangesAsync(visit) : null;
    }

    private static Html Tiles(OverviewData seen)
    {
        var clusters = seen.Clusters;
        var stores = seen.Stores;
        var hsms = clusters?.SelectMany(cluster => cluster.Hsms).ToArray();
        Html?[] tiles =
        [
            Tile("Clusters", "clusters", clusters?.Length, $"{clusters?.Count(cluster => cluster.State == "ACTIVE")} active"),
            Tile(
                "HSMs",
                clusters is [var only] ? only.Address() : "clusters",
                hsms?.Length,
                "in " + Count(hsms?.DistinctBy(hsm => hsm.Text("AvailabilityZone")).Count() ?? 0, "zone")
            ),
            Tile("KMS keys", "keys", seen.Keys, seen.EndingKeys is > 0 and int ending ? $"{Count(ending)} pending deletion" : "in this region"),
            Tile("Key stores", "stores", stores?.Length, $"{stores?.Count(store => store.Text("ConnectionState") == "CONNECTED")} connected"),
        ];
        return $"""<div class="tiles">{tiles}</div>""";

        static Html? Tile(string name, string address, int? count, string detail) =>
            When(count is not null, $"""<a class="card" href="{address}">{Quiet(name)}<strong>{Count(count ?? 0)}</strong>{Quiet(detail)}</a>""");
    }

    private static Html Usage(JsonNode[] clusters) =>
        Table(
            ["Cluster", "HSM-hours", "Operations", "Backup GiB-hours", "Cost"],
            clusters.Select(used =>
                new Html?[]
                {
                    Id(used.Text("Cluster")),
                    Count(used.Number("HsmHours")),
                    Count(used.Number("Operations")),
                    Count(used.Number("BackupGibHours")),
                    used["Cost"] is null ? Quiet("No price list") : used.Text("Cost"),
                }
            ),
            "Nothing has been measured this month."
        );
}
