using Strongroom.WebConsole.Keys;

namespace Strongroom.WebConsole.Overview;

/// <summary>The problems that need a person, each as one sentence and a link. Faults come first.</summary>
internal static class Attention
{
    public static async Task<Html?> OfAsync(Visit visit, OverviewData seen)
    {
        var problems = Find(visit, seen, seen.Keys is null ? null : await RulesPage.SummarizeAsync(visit))
            .DistinctBy(one => one.Text)
            .OrderByDescending(one => one.IsFault);
        Html[] items =
        [
            .. problems.Select(one => H($"""<li class="{(one.IsFault ? "bad" : "warn")}"><span>{one.Text}</span>{Link(one.Address, one.Link)}</li>""")),
        ];
        return Join(
            seen.Outage is { } outage ? Refusal(outage) : null,
            items.Length > 0
                ? Card("Needs attention", $"""<ul class="attention">{items}</ul>""")
                : When(seen is { Report: not null, Outage: null }, Notice("good", "Nothing needs your attention."))
        );
    }

    private static IEnumerable<(bool IsFault, string Text, string Link, string Address)> Find(Visit visit, OverviewData seen, string? violations)
    {
        // The HSM of a new cluster does not serve yet, and that is normal.
        var clusters = seen.Clusters ?? [];
        foreach (
            var finding in seen
                .Report.Items("Findings")
                .Where(one => !one.Flag("IsNote") && !clusters.Any(cluster => cluster.IsNew && cluster.Id == one.Text("NewCluster")))
        )
        {
            yield return (finding.Flag("IsFault"), finding.Text("Summary"), "See what to do", "health");
        }

        foreach (var cluster in clusters)
        {
            if (cluster.IsNew)
            {
                yield return (false, $"The set-up of {cluster.Name} is not finished.", "Continue", cluster.Address());
            }

            if (visit.Site.Waiting.Of(cluster.Id).Length > 0)
            {
                yield return (false, $"A change in {cluster.Name} waits for approval.", "See the change", cluster.Address("approvals"));
            }
        }

        foreach (var store in (seen.Stores ?? []).Where(store => store.Text("ConnectionState") == "FAILED"))
        {
            yield return (true, $"The key store {store.Text("CustomKeyStoreName")} can't connect.", "See what to do", "stores");
        }

        if (seen.EndingKeys is > 0 and int ending)
        {
            yield return (false, $"{Count(ending, "key")} will be deleted.", "See the keys", To("keys", ("state", "PendingDeletion")));
        }

        if (violations is not null)
        {
            yield return (false, violations, "See the rules", "rules");
        }
    }
}
