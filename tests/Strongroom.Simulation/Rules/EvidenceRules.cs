using Strongroom.Audit;
using Strongroom.Deployment.KeyRules;
using Strongroom.Evidence;

namespace Strongroom.Simulation.Rules;

/// <summary>Compares the evidence with the acts that the model knows.</summary>
internal static class EvidenceRules
{
    /// <param name="lastActs">The period begins before this many acts. Null: with the cluster.</param>
    public static async Task CheckAsync(Site site, int? lastActs)
    {
        var acts = site.Model.Logged.TakeLast(lastActs ?? int.MaxValue).ToArray();
        var report = await CollectAsync(site, lastActs is null || acts.Length == 0 ? null : acts[0].Date);
        BrokenRuleException.ThrowIf(
            report.Gaps.Count > 0 && !site.Model.MayLackLogs && site.Model.LeftSealed.Count == 0,
            "evidence is incomplete without a fault",
            string.Join(' ', report.Gaps)
        );
        foreach (var (operation, count) in report.Gaps.Count == 0 ? acts.CountBy(act => act.Operation) : [])
        {
            var shown = report.Entries().Count(entry => entry.Event.Operation == operation && entry.Event.Result == 0);
            BrokenRuleException.ThrowIf(shown < count, "complete evidence lacks an act", $"it shows {shown} of {count} times {operation}");
        }
    }

    /// <summary>Returns a check that the audit log shows an acceptance from now on.</summary>
    public static Func<Task> ExpectAcceptance(Site site)
    {
        var since = DateTimeOffset.UtcNow;
        return async () =>
            BrokenRuleException.ThrowIf(
                !(await CollectAsync(site, since))
                    .Entries()
                    .Any(entry =>
                        entry.Event is { Operation: AuditOperation.AcceptStore or AuditOperation.RestoreEnd, Result: 0 } && entry.Event.Time >= since
                    ),
                "an older state serves, and the log does not show it",
                ""
            );
    }

    private static async Task<EvidenceReport> CollectAsync(Site site, DateTimeOffset? since)
    {
        var folder = Path.Combine(Site.Scratch, "evidence");
        Folders.Delete(folder);
        var collector = new EvidenceCollector(site.Layout, site.Cluster.Cluster, TimeProvider.System)
        {
            Since = Period.Iso(since),
            Rules = KeyRuleFile.Read(site.Layout),
        };
        return (await collector.WriteAsync(folder, site.Admins.LoginAsync, CancellationToken.None)).Report;
    }
}
