using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Strongroom.CloudHsmApi.Hsms;
using Strongroom.Wire;

namespace Strongroom.CloudHsmApi.Work;

/// <summary>
/// Creates a replacement for an HSM that has not started for ten minutes, if another HSM of the cluster serves. During this time, the supervisor has restarted
/// the HSM repeatedly. The dead HSM stays in the cluster until an admin removes it. Nobody can prove that its keys are destroyed, so the cluster then begins a
/// new epoch.
/// </summary>
internal sealed class DeadHsms(ApiFile records, IHsmFleet fleet, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ReplaceAfter = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<string, long> _lastChecks = new(StringComparer.Ordinal);

    // Since when each HSM has been found dead at every check.
    private readonly ConcurrentDictionary<string, long> _deadSince = new(StringComparer.Ordinal);

    public Func<CancellationToken, Task>? FindNextStep(ClusterEntry cluster)
    {
        var wasJustChecked = _lastChecks.TryGetValue(cluster.Cluster, out var last) && time.GetElapsedTime(last) < Interval;
        if (cluster is not { IsDeployed: true, Stage: ClusterStage.Active, Tasks: [] } || wasJustChecked)
        {
            return null;
        }

        var hasSeveralHsms = fleet.Read().Hsms.Count(hsm => hsm.Cluster == cluster.Cluster) > 1;
        return hasSeveralHsms ? cancel => ReplaceDeadHsmAsync(cluster, cancel) : null;
    }

    // Adds a task that creates a replacement for one HSM that has been dead for ReplaceAfter.
    private async Task ReplaceDeadHsmAsync(ClusterEntry cluster, CancellationToken cancel)
    {
        _lastChecks[cluster.Cluster] = time.GetTimestamp();
        var snapshot = await fleet.DescribeAsync(cluster.Cluster, cancel);
        static bool IsDead(HsmSnapshot hsm) => hsm.State is null or HsmState.Failed; // Null: it does not answer.
        foreach (var hsm in snapshot.Hsms.Where(hsm => !IsDead(hsm)))
        {
            _deadSince.TryRemove(hsm.Hsm, out _);
        }

        // The first call for an HSM starts its timer.
        TimeSpan DeadFor(HsmSnapshot hsm) => time.GetElapsedTime(_deadSince.GetOrAdd(hsm.Hsm, _ => time.GetTimestamp()));
        var dead = snapshot
            .Hsms.Where(hsm => !hsm.IsForeign && IsDead(hsm) && !cluster.Replaced.Contains(hsm.Hsm))
            .FirstOrDefault(hsm => DeadFor(hsm) >= ReplaceAfter);
        if (dead is null || !snapshot.Hsms.Any(hsm => hsm.IsServing) || !await MayReplaceAsync(cluster, dead, cancel))
        {
            return;
        }

        var task = new HsmTask(HsmId.New().Value, dead.Zone, IsDeletion: false, time.GetUtcNow());
        var changed = records.Change(record =>
        {
            if (record.Find(cluster.Cluster) is not { IsDeleting: false, Tasks: [] } entry)
            {
                return record;
            }

            var existingIds = snapshot.Hsms.Select(hsm => hsm.Hsm).ToHashSet();
            var stillListed = entry.Replaced.Where(existingIds.Contains);
            return record.With(entry with { Tasks = [task], Replaced = [.. stillListed, dead.Hsm] });
        });
        if (changed.Find(cluster.Cluster) is not { } current || !current.Tasks.Contains(task))
        {
            return; // A caller has changed the cluster meanwhile. The timer keeps running for the next check.
        }

        log.HsmReplaced(dead.Hsm, cluster.Cluster, dead.Cause);
        _deadSince.TryRemove(dead.Hsm, out _);
    }

    private async Task<bool> MayReplaceAsync(ClusterEntry cluster, HsmSnapshot dead, CancellationToken cancel)
    {
        try
        {
            await fleet.CheckNewAsync(cluster, dead.Zone, address: null, cancel);
            return true;
        }
        catch (RefusalException)
        {
            return false;
        }
    }
}
