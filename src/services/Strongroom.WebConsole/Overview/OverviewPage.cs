using Strongroom.WebConsole.Activity;
using Strongroom.WebConsole.Keys;

namespace Strongroom.WebConsole.Overview;

/// <summary>The first page. It follows the person's permissions: the deployment's state, tasks and recent changes, or the keys that they can use.</summary>
internal static class OverviewPage
{
    public const string Section = "Overview";

    public static async Task<Reply> ShowAsync(Visit visit)
    {
        var data = await OverviewData.ReadAsync(visit);
        var tasks = data.Outage is null ? await Tasks.OfAsync(visit) : null;
        var hasPicture = data.Report is not null || data.Clusters is not null;
        var isReportDenied = data is { Report: null, Outage: null };
        var body = Join(
            await Attention.OfAsync(visit, data),
            tasks,
            When(hasPicture || tasks is not null, Tiles(data)),
            isReportDenied ? await KeysOrChangesAsync(visit, hasTasks: tasks is not null) : null,
            hasPicture ? Card("Deployment", await DeploymentPicture.OfAsync(visit, data)) : null,
            data.Report is { } report ? Measurements(report, visit.Site.Time.GetUtcNow()) : null
        );
        return new Page(Section, Section, body) { Commands = data.Report is null ? [] : ["strongroom status", "strongroom doctor", "strongroom usage show"] };
    }

    // Replaces the deployment's report. A person with tasks sees recent changes. Anyone else sees their usable keys.
    private static async Task<Html?> KeysOrChangesAsync(Visit visit, bool hasTasks)
    {
        if (!hasTasks)
        {
            return await UseKeyPage.ShowCardsAsync(visit);
        }

        return await visit.MayAsync("cloudtrail:LookupEvents") ? await ActivityPage.RecentChangesAsync(visit) : null;
    }

    private static Html Tiles(OverviewData data)
    {
        var clusters = data.Clusters;
        var stores = data.Stores;
        var hsms = clusters?.SelectMany(cluster => cluster.Hsms).ToArray();
        var zones = hsms?.DistinctBy(hsm => hsm.Text("AvailabilityZone")).Count() ?? 0;
        Html?[] tiles =
        [
            Tile("Clusters", "clusters", clusters?.Length, $"{clusters?.Count(cluster => cluster.State == "ACTIVE")} active"),
            Tile("HSMs", clusters is [var only] ? only.Address() : "clusters", hsms?.Length, "in " + Count(zones, "zone")),
            Tile("KMS keys", "keys", data.Keys, data.EndingKeys > 0 ? $"{Count(data.EndingKeys.Value)} pending deletion" : "in this region"),
            Tile("Key stores", "stores", stores?.Length, $"{stores?.Count(store => store.Text("ConnectionState") == "CONNECTED")} connected"),
        ];
        return $"""<div class="tiles">{tiles}</div>""";

        static Html? Tile(string name, string address, int? count, string detail) =>
            When(count is not null, $"""<a class="card" href="{address}">{Quiet(name)}<strong>{Count(count ?? 0)}</strong>{Quiet(detail)}</a>""");
    }

    private static Html Measurements(JsonNode report, DateTimeOffset now)
    {
        string[] headings = ["Cluster", "HSM-hours", "Operations", "Backup GiB-hours", "Cost"];
        var usage = Table(headings, report.Items("Usage").Select(UsageRow), "Nothing has been measured this month.");
        var missing = Join(report.Texts("MissingUsage").Select(text => Hint(text)));
        return Join(Card("The last hour", LoadCharts.Of(report.Items("Load"), now)), Card("This month", Join(usage, missing)));
    }

    private static Html?[] UsageRow(JsonNode used) =>
        [
            Id(used.Text("Cluster")),
            Count(used.Number("HsmHours")),
            Count(used.Number("Operations")),
            Count(used.Number("BackupGibHours")),
            used["Cost"] is null ? Quiet("No price list") : used.Text("Cost"),
        ];
}
