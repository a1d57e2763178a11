using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Kms.Enrolling;

namespace Strongroom.Deployment.Backups.Restore;

/// <summary>A restored KMS that is not in use, because the deployment has its own endpoint.</summary>
public sealed class WaitingKms(Layout layout, IProgress<ProgressReport> progress, TimeProvider time, RestoreOptions options)
{
    /// <summary>Finishes a restore that the CloudHSM API or an earlier run began. Returns the missing parts.</summary>
    /// <exception cref="RefusalException">The cluster serves, but its restored KMS stays down.</exception>
    public async Task<IReadOnlyList<RefusalException>> ReplaceEndpointAsync(CancellationToken cancel)
    {
        var missing = await InstallAsync(cancel);
        if (missing.Count > 0 || !new EndpointFiles(layout).Exist)
        {
            return missing;
        }

        // Wait for the KMS only if its cluster serves. Otherwise `store accept` waits for it later.
        if (new KmsFiles(layout).Read() is { } kms && await IsClusterServingAsync(kms.Cluster, cancel))
        {
            await KmsReturn.AwaitAsync(layout, approve: null, progress, time, cancel);
            var lostServers = new LostKmsServers(layout, new ClusterControl(layout).Find(kms.Cluster), progress, time);
            if (lostServers.ArePending)
            {
                await lostServers.WithdrawAsync(askAdmins: null, cancel);
            }
        }

        return missing;
    }

    private async Task<bool> IsClusterServingAsync(string cluster, CancellationToken cancel)
    {
        var status = await new StatusReader(layout, time).ReadHsmsAsync(cancel);
        return status.Hsms.Any(hsm => hsm.Cluster == cluster && hsm.IsServing);
    }

    private async Task<IReadOnlyList<RefusalException>> InstallAsync(CancellationToken cancel)
    {
        using var heldLock = await HsmChanges.BeginAsync(layout, progress, time, cancel);
        if (new KmsInBackups(layout).WaitingCluster is not { } waitingCluster)
        {
            var kms = new KmsFiles(layout).Read()
                ?? throw new RefusalException($"No restored KMS waits in {layout.Root}.", "Name a backup that has the KMS with --backup.");
            progress.Line($"The KMS of {kms.Cluster} is in use. No other KMS waits.");
            return [];
        }

        // A trial stays a trial, even if another command finishes it.
        var isTrial = options.WithoutRegionStore || new Journal(layout).Find(LoadedBackup.Command, waitingCluster) is { Backup.WithoutRegionStore: true };
        var cluster = new ClusterControl(layout).Find(waitingCluster);
        if (!isTrial)
        {
            new LostKmsServersFile(layout, cluster.Id).Create();
        }

        var parts = new RestoredParts(layout, cluster, progress, time) { IsTrial = isTrial };
        new SharedSettings(layout).PrepareRestoreOfKms();
        await parts.InstallKmsAsync(options.Address, replacesEndpoint: true, cancel);
        await parts.InstallRepositoriesAsync(takesRepositories: !isTrial, cancel);
        if (new Journal(layout).Find(LoadedBackup.Command, waitingCluster) is { IsPaused: false } interrupted)
        {
            // Only the admins' acceptance can still be missing. So the restore now counts as paused, not interrupted.
            new Journal(layout).Change(interrupted.Command, waitingCluster, _ => interrupted with { IsPaused = true });
        }

        return parts.Missing;
    }
}
