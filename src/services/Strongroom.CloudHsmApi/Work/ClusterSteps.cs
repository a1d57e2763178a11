using Microsoft.Extensions.Logging;
using Strongroom.CloudHsmApi.Backups.Schedule;
using Strongroom.CloudHsmApi.Clusters;
using Strongroom.CloudHsmApi.Hsms;
using Strongroom.Wire;

namespace Strongroom.CloudHsmApi.Work;

/// <summary>Creates and deletes HSMs, and deletes clusters, as the API's record requires.</summary>
/// <param name="dead">Replaces HSMs that no longer start; null if people do that.</param>
internal sealed class ClusterSteps(ApiFile records, IHsmFleet fleet, ClusterWatch watch, BackupSteps backups, DeadHsms? dead, ILogger log)
{
    public Func<CancellationToken, Task>? FindNextStep(ClusterEntry cluster) =>
        cluster switch
        {
            { Deleted: { } at } => CanForget(cluster, at) ? _ => RemoveEntryAsync(cluster) : null,
            { IsDeleting: true } => cancel => DeleteClusterAsync(cluster, cancel),
            { Tasks: [var task, ..] } => cancel => RunTaskAsync(cluster, task, cancel),
            { IsDeployed: true, Stage: not ClusterStage.Active } when watch.IsDue(cluster) => cancel => watch.RefreshAsync(cluster, cancel),
            _ when backups.IsDue(cluster) => cancel => backups.MakeAsync(cluster, cancel),
            _ => backups.FindExtraBackupStep(cluster) ?? dead?.FindNextStep(cluster),
        };

    // The retention policy of a deleted cluster still applies to its backups, so the cluster stays in the record as long as it has backups.
    private bool CanForget(ClusterEntry cluster, DateTimeOffset deleted) =>
        backups.Now - deleted >= ClusterEntry.ListedAfterDeletion && records.Current.Backups.All(backup => backup.Content != cluster.Cluster);

    private Task RemoveEntryAsync(ClusterEntry cluster)
    {
        records.Change(record => record with { Clusters = [.. record.Clusters.Where(entry => entry != cluster)] });
        return Task.CompletedTask;
    }

    private async Task RunTaskAsync(ClusterEntry cluster, HsmTask task, CancellationToken cancel)
    {
        try
        {
            await (task.IsDeletion ? RemoveHsmAsync(cluster, task, cancel) : CreateHsmAsync(cluster, task, cancel));
        }
        catch when (!cancel.IsCancellationRequested)
        {
            // Try the other tasks before this one is tried again.
            Change(cluster, entry =>
                entry.Tasks is [var first, .. var others] && others.Length > 0 && first.Hsm == task.Hsm ? entry with { Tasks = [.. others, first] } : entry
            );
            throw;
        }
    }

    private async Task DeleteClusterAsync(ClusterEntry cluster, CancellationToken cancel)
    {
        try
        {
            await fleet.DeleteAsync(cluster, cancel);
        }
        catch (RefusalException refusal) when (refusal.Problem == Problem.LastHsm)
        {
            Change(cluster, entry => entry with { IsDeleting = false });
            throw;
        }

        Change(cluster, entry => entry with { IsDeleting = false, IsDeployed = false, Deleted = backups.Now });
    }

    private async Task CreateHsmAsync(ClusterEntry cluster, HsmTask task, CancellationToken cancel)
    {
        var snapshot = await fleet.DescribeAsync(cluster.Cluster, cancel);
        var code = cluster.ActivationCode;
        if (snapshot.Hsms.Any(hsm => hsm.Hsm != task.Hsm))
        {
            await fleet.JoinAsync(cluster, task, cancel);
        }
        else if (snapshot.Stage != ClusterStage.New)
        {
            // An earlier run created the HSM and was interrupted. Since then, the cluster's owner has continued the setup.
        }
        else if (cluster.Stage == ClusterStage.Active)
        {
            var backup = records.Current.BackupToRestore(cluster)
                ?? throw new RefusalException($"{cluster.Cluster} has no backup from which its users and keys could be restored.");
            await fleet.RestoreAsync(cluster, task, backup, cancel);
        }
        else
        {
            code = await fleet.CreateClusterAsync(cluster, task, cancel);
        }

        log.HsmMade(task.Hsm, cluster.Cluster);
        Change(cluster, entry => WithoutTask(task, entry) with { IsDeployed = true, ActivationCode = code });
    }

    private async Task RemoveHsmAsync(ClusterEntry cluster, HsmTask task, CancellationToken cancel)
    {
        var snapshot = await fleet.DescribeAsync(cluster.Cluster, cancel);
        var leaving = snapshot.Hsms.FirstOrDefault(hsm => hsm.Hsm == task.Hsm);
        if (leaving is not null && cluster.Stage == ClusterStage.Active && !HasReadyBackup(task) && !HasNothingToKeep(leaving, task))
        {
            // This backup is enough for all deletions that were requested before it was started.
            var backupId = await backups.MakeAsync(cluster, cancel);
            HsmTask WithBackup(HsmTask other) => other.IsDeletion && cluster.Tasks.Contains(other) ? other with { Backup = backupId } : other;
            Change(cluster, entry => entry with { Tasks = [.. entry.Tasks.Select(WithBackup)] });
            task = task with { Backup = backupId };
        }

        var leavesNoHsm = snapshot.Hsms.All(hsm => hsm.Hsm == task.Hsm);
        try
        {
            await fleet.RemoveAsync(cluster, task.Hsm, task.IsLast, cancel);
        }
        catch (RefusalException refusal) when (refusal.Problem == Problem.LastHsm)
        {
            // Cancel the deletion. If it were done later, when the cluster has another HSM, nobody would expect it any more.
            Change(cluster, entry => WithoutTask(task, entry));
            throw;
        }

        log.HsmDeleted(task.Hsm, cluster.Cluster);
        Change(cluster, entry => leavesNoHsm ? Undeployed(WithoutTask(task, entry)) : WithoutTask(task, entry));

        // An active cluster stays active, because its next HSM is restored from a backup.
        static ClusterEntry Undeployed(ClusterEntry entry) =>
            entry with
            {
                IsDeployed = false,
                ActivationCode = null,
                HasQuorum = false,
                Stage = entry.Stage == ClusterStage.Active ? ClusterStage.Active : ClusterStage.New,
            };
    }

    private bool HasReadyBackup(HsmTask task) => records.Current.Backups.Any(backup => backup.Backup == task.Backup && backup.State == BackupState.Ready);

    // No backup is needed of an HSM that is blank, that still has only a restored backup, or whose creation failed.
    private static bool HasNothingToKeep(HsmSnapshot hsm, HsmTask task) =>
        hsm.State is (HsmState.Blank or HsmState.Unaccepted) || (task.IsUnfinished && hsm.State is (null or HsmState.Failed));

    // Compares whole tasks, not HSM ids. An HSM that was deleted during its creation has a new task, which must stay.
    private static ClusterEntry WithoutTask(HsmTask done, ClusterEntry cluster) => cluster with { Tasks = [.. cluster.Tasks.Where(task => task != done)] };

    private void Change(ClusterEntry cluster, Func<ClusterEntry, ClusterEntry> change) =>
        records.Change(record => record.Find(cluster.Cluster) is { } entry ? record.With(change(entry)) : record);
}
