using Strongroom.WebConsole.Clusters;
using Strongroom.WebConsole.Keys;

namespace Strongroom.WebConsole.Activity;

/// <summary>The first page: what needs attention, and how the deployment is used.</summary>
internal static class OverviewPage
{
    private const string Section = "Overview";

    public static async Task<Reply> ShowAsync(Visit visit)
    {
        var reading = visit.TryAsync("strongroom", "DescribeDeployment", []);
        ShownCluster[]? clusters = null;
        var list = await CardAsync("Clusters", async () => ClusterListPage.TableOf(clusters = await ShownCluster.ListAsync(visit)));
        var report = await reading;

        // A KMS that does not serve lets calls wait for seconds.
        var stores =
            report is null || report["Kms"].Flag("IsServing") ? (await visit.TryAsync("kms", "DescribeCustomKeyStores", []))?.Items("CustomKeyStores") : null;
        var body = Join(
            Attention(visit, report, clusters ?? [], stores ?? []),
            Tiles(report, clusters, stores),
            list,
            report is null
                ? Notice("quiet", "To see the health, load and usage of the deployment, you need the permission strongroom:DescribeDeployment.")
                : Join(Card("The last hour", Charts(report.Items("Load"))), Card("This month", Usage(report.Items("Usage"))))
        );
        return new Page(Section, Section, body) { Commands = ["strongroom status", "strongroom doctor", "strongroom usage"] };
    }

    private static Html? Attention(Visit visit, JsonNode? report, ShownCluster[] clusters, JsonNode[] stores)
    {
        Html[] items =
        [
            .. report.Items("Findings").Select(one => Notice(one.Flag("IsFault") ? "bad" : "warn", Below(one.Text("Text"), one.Text("Remedy")))),
            .. stores
                .Where(store => store.Text("ConnectionState") == "FAILED")
                .Select(store =>
                    Notice("bad", Below($"<p>The key store {Link("stores", store.Text("CustomKeyStoreName"))} can't connect.</p>", KeyStoresPage.CureOf(store)))
                ),
            .. clusters
                .Where(cluster => cluster.IsNew)
                .Select(cluster => Notice("warn", $"<p>The set-up of {Link(cluster.Address(), cluster.Id)} is not finished.</p>")),
            .. clusters
                .Where(cluster => visit.Site.Waiting.Of(cluster.Id).Length > 0)
                .Select(cluster => Notice("warn", $"<p>A change in {cluster.Id} {Link(cluster.Address("approvals"), "waits for approval")}.</p>")),
        ];
        return items.Length > 0 ? Card("Needs attention", Join(items)) : When(report is not null, Notice("good", "Nothing needs your attention."));
    }

    private static Html Tiles(JsonNode? report, ShownCluster[]? clusters, JsonNode[]? stores)
    {
        var (hsms, kms) = (clusters?.SelectMany(cluster => cluster.Hsms).ToArray(), report?["Kms"]);
        var zones = hsms?.DistinctBy(hsm => hsm.Text("AvailabilityZone")).Count();
        Html?[] tiles =
        [
            clusters is null ? null : Tile("Clusters", $"{clusters.Length}", $"{clusters.Count(cluster => cluster.State == "ACTIVE")} active"),
            hsms is null
                ? null
                : Tile("HSMs", $"{hsms.Length}", $"{hsms.Count(hsm => hsm.Text("State") == "ACTIVE")} active, in {zones} {(zones == 1 ? "zone" : "zones")}"),
            report is null ? null
            : kms is null ? Tile("KMS", "None", "strongroom kms create")
            : Tile("KMS", kms.Flag("IsServing") ? "Serving" : "Down", kms.Text("Text")),
            stores is null ? null : Tile("Key stores", $"{stores.Length}", $"{stores.Count(store => store.Text("ConnectionState") == "CONNECTED")} connected"),
        ];
        return $"""<div class="tiles">{tiles}</div>""";

        static Html Tile(string name, string value, string detail) => $"""<div class="card">{Quiet(name)}<strong>{value}</strong>{Quiet(detail)}</div>""";
    }

    private static Html Charts(JsonNode[] minutes)
    {
        (string Title, string Member)[] charts =
        [
            ("HSM operations a minute", "Operations"),
            ("API calls a minute", "Calls"),
            ("Mean API latency in ms", "Milliseconds"),
        ];
        return $"""<div class="charts">{charts.Select(chart => Chart.Of(chart.Title, [.. minutes.Select(minute => minute.Number(chart.Member))]))}</div>""";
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
