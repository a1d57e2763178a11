using Strongroom.WebConsole.Keys;

namespace Strongroom.WebConsole.Overview;

/// <summary>The problems that need a person, each as one sentence and a link. Faults come first.</summary>
internal static class Attention
{
    public static async Task<Html?> OfAsync(Visit visit, OverviewData data)
    {
        var ruleSummary = data.Keys is null ? null : await RulesPage.SummarizeAsync(visit);
        var problems = FindProblems(visit, data, ruleSummary).DistinctBy(item => item.Text).OrderByDescending(item => item.IsFault);
        Html[] items =
        [
            .. problems.Select(item => H($"""<li class="{(item.IsFault ? "bad" : "warn")}"><span>{item.Text}</span>{Link(item.Address, item.Link)}</li>""")),
        ];
        var outage = data.Outage is null ? null : Refusal(data.Outage);
        var isChecked = data is { Report: not null, Outage: null } && visit.Unanswered.IsEmpty;
        var allClear = When(isChecked, Notice("good", "Nothing needs your attention."));
        var list = Card("Needs attention", $"""<ul class="attention">{items}</ul>""");
        return Join(outage, items.Length > 0 ? list : allClear);
    }

    private static IEnumerable<(bool IsFault, string Text, string Link, string Address)> FindProblems(Visit visit, OverviewData data, string? violations)
    {
        // Findings about a cluster that is being set up are skipped: it is normal that its HSM does not serve yet.
        var clusters = data.Clusters ?? [];
        var findings = data.Report.Items("Findings").Where(item => !item.Flag("IsNote"));
        var newClusterIds = clusters.Where(cluster => cluster.IsNew).Select(cluster => cluster.Id);
        foreach (var finding in findings.Where(item => !newClusterIds.Contains(item.Text("NewCluster"))))
        {
            yield return (finding.Flag("IsFault"), finding.Text("Summary"), "See what to do", "health");
        }

        foreach (var backups in data.PartsOf("backups").Where(part => part.Text("State") == "Unknown"))
        {
            yield return (false, $"It is unknown whether the last backup of {backups.Text("Cluster")} has all keys.", "See the health", "health");
        }

        foreach (var cluster in clusters)
        {
            if (cluster.IsNew)
            {
                yield return (false, $"The set-up of {cluster.Name} is not finished.", "Continue", cluster.Address());
            }

            if (visit.Site.Waiting.ListFor(cluster.Id).Length > 0)
            {
                yield return (false, $"A change in {cluster.Name} waits for approval.", "See the change", cluster.Address("approvals"));
            }
        }

        foreach (var store in (data.Stores ?? []).Where(store => store.Text("ConnectionState") == "FAILED"))
        {
            yield return (true, $"The key store {store.Text("CustomKeyStoreName")} can't connect.", "See what to do", "stores");
        }

        if (data.EndingKeys > 0)
        {
            yield return (false, $"{Count(data.EndingKeys.Value, "key")} will be deleted.", "See the keys", To("keys", ("state", "PendingDeletion")));
        }

        if (violations is not null)
        {
            yield return (false, violations, "See the rules", "rules");
        }
    }
}
