using Strongroom.Audit;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Evidence;
using Strongroom.ServiceHost.Monitoring;

namespace Strongroom.Simulation.Rules;

/// <summary>Compares the evidence with the acts that the model knows.</summary>
internal static class EvidenceRules
{
    // A period begins at a whole second.
    private static readonly TimeSpan Rounding = TimeSpan.FromSeconds(1);

    /// <param name="lastActs">The period begins before this many acts. Null: with the cluster.</param>
    public static async Task CheckAsync(Site site, int? lastActs)
    {
        var whole = site.Model.LogsAreWholeSince;
        await CheckSinceAsync(site, site.Model.Logged.TakeLast(lastActs ?? 0).Min(act => (DateTimeOffset?)act.Date), mustBeComplete: whole is null);
        if (DateTimeOffset.UtcNow - whole > Rounding)
        {
            await CheckSinceAsync(site, whole + Rounding, mustBeComplete: true);
        }
    }

    private static async Task CheckSinceAsync(Site site, DateTimeOffset? since, bool mustBeComplete)
    {
        var acts = site.Model.Logged.Where(act => !(act.Date < since));
        var report = await CollectAsync(site, since);
        BrokenRuleException.ThrowIf(
            report.Gaps.Count > 0 && mustBeComplete && site.Model.LeftSealed.Count == 0,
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
                        entry.Event is { Operation: AuditOperation.AcceptStore or AuditOperation.ApproveRepair or AuditOperation.RestoreEnd, Result: 0 }
                        && entry.Event.Time >= since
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
            Health = DeploymentHealth.ReaderOf(site.Layout),
            Since = Period.FormatIso(since),
            Rules = KeyRuleFile.Read(site.Layout),
        };
        return (await collector.WriteAsync(folder, site.Admins.LoginAsync, CancellationToken.None)).Report;
    }
}
