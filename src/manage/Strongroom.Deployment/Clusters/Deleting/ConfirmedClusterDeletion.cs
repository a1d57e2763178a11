using Strongroom.Deployment.Clusters.Users;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Clusters.Deleting;

/// <summary>Deletes a cluster for a person: checks that no other machine uses it, reports what will be lost, and asks for confirmation.</summary>
public sealed class ConfirmedClusterDeletion(Layout layout, IProgress<ProgressReport> progress, TimeProvider time)
{
    private readonly ClusterControl _clusters = new(layout);

    /// <param name="confirm">Throws if the person does not agree. Null: don't ask.</param>
    public async Task RunAsync(DeployedCluster cluster, Action? confirm, CancellationToken cancel)
    {
        var hsms = await ReadHsmsAsync(cluster, cancel);
        var description = await new ClusterControl(layout) { Liveness = new(time) }.DescribeAsync(cluster, cancel);
        RequireNoOtherMachine(cluster, hsms, description);
        if (hsms.Any(hsm => hsm.State == HsmRunState.Down))
        {
            hsms = await ReadHsmsAsync(cluster, cancel); // an HSM that was only busy has answered by now
        }

        var usesForeignEtcd = new ClusterStore(layout, cluster).ForeignEtcd is not null;
        ReportLosses(cluster, hsms, usesForeignEtcd);
        if (hsms.Any(hsm => hsm.IsServing))
        {
            await WarnAboutKeyStoreAsync(cluster, cancel);
        }

        confirm?.Invoke();
        using (await HsmChanges.BeginAsync(layout, progress, time, cancel))
        {
            RequireNoNewHsm(cluster, hsms);
            await new ClusterDeletion(layout, time).RunAsync(cluster, cancel);
        }

        if (cluster.Member is not null)
        {
            progress.Done($"{cluster.Cluster} is deleted from this machine. Other machines were not changed");
            progress.Line($"This folder can't join a cluster again. {MachineList.HowToBeginAgain}");
            return;
        }

        progress.Done($"{cluster.Cluster} is deleted");
        if (usesForeignEtcd)
        {
            progress.Line("Its sealed records are still in etcd. Leave them there while any machine has an HSM of this cluster: they are its keys.");
        }
    }

    // Another command may have changed the cluster since the user saw what would be lost.
    private void RequireNoNewHsm(DeployedCluster cluster, HsmStatus[] shown)
    {
        var deployment = DeploymentFile.Read(layout);
        var shownIds = shown.Select(hsm => hsm.Hsm).ToHashSet();
        var added = deployment.Hsms.FirstOrDefault(hsm => hsm.Cluster == cluster.Cluster && !shownIds.Contains(hsm.Hsm));
        if (added is not null && deployment.Clusters.Any(listed => listed.Cluster == cluster.Cluster))
        {
            throw new RefusalException($"Nothing was deleted: {cluster.Cluster} got another HSM in the meantime, {added.Hsm}.", "Repeat the command.");
        }
    }

    // The cluster's HSMs on other machines would continue to run, and count the HSMs of this machine as lost.
    private void RequireNoOtherMachine(DeployedCluster cluster, HsmStatus[] localHsms, ClusterDescription description)
    {
        var localIds = localHsms.Select(local => local.Hsm).ToHashSet();
        if (description.Hsms.FirstOrDefault(hsm => !localIds.Contains(hsm.Hsm)) is { } other)
        {
            throw new RefusalException(
                $"Nothing was deleted: {cluster.Cluster} also has {other.Hsm}, on another machine ({other.Address}).",
                $"To delete the whole cluster, first remove that HSM: {OwnCommand.In(layout, "hsm delete", other.Hsm)}\nTo remove only this machine, run there for each HSM of this machine: {OwnCommand.Elsewhere(layout.Root, "hsm delete", localHsms[0].Hsm)}"
            );
        }
    }

    private void ReportLosses(DeployedCluster cluster, HsmStatus[] hsms, bool usesForeignEtcd)
    {
        if (hsms.Length == 0)
        {
            progress.Note($"{cluster.Cluster} has no HSM, and so neither users nor keys.");
            return;
        }

        var counts = hsms.Select(hsm => hsm.Report.Module).FirstOrDefault(module => module.Keys is not null);
        var content = counts is null ? "its users and keys (only a running, unsealed HSM can count them)" : $"users ({counts.Users}), keys ({counts.Keys})";
        var hsmNames = string.Join(", ", hsms.Select(hsm => hsm.Hsm));
        progress.Note(
            usesForeignEtcd
                ? $"This deletes {hsmNames}. Its audit log is kept. Unless {cluster.Cluster} has HSMs on other machines, it is gone for good: {content}."
                : $"This deletes {cluster.Cluster} for good: {content}, and the audit log of {hsmNames}."
        );
        if (new KmsFiles(layout).Read()?.Cluster == cluster.Cluster)
        {
            progress.Warning("The KMS makes its keys in this cluster: nothing that is encrypted under a KMS key can be read without it.");
        }

        var backupCount = StoredBackup.All(layout).Count(backup => backup.Cluster == cluster.Cluster);
        progress.Note($"Only a backup brings it back. There {(backupCount == 1 ? "is 1, which stays" : $"are {backupCount}, which stay")}. To make one now:");
        progress.Note("  $ " + OwnCommand.In(layout, "backup create", "--cluster", cluster.Cluster));
        foreach (var hsm in hsms)
        {
            progress.Note(
                hsm.RootOfTrust switch
                {
                    RootsOfTrust.InFile =>
                        $"{layout.RootKey(HsmId.Parse(hsm.Hsm))}, which opens its backups, is deleted too: copy it first if you want to restore one.",
                    RootsOfTrust.Passphrase => $"The passphrase of {hsm.Hsm} opens its backups: keep it as long as you keep the backups.",
                    _ => $"The shares of {hsm.Hsm} open its backups: keep them as long as the backups.",
                }
            );
        }
    }

    // The KMS that has a custom key store in this cluster may belong to another deployment. So this asks the cluster itself.
    private async Task WarnAboutKeyStoreAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        await using var users = await ClusterUsers.ConnectAnonymouslyAsync(_clusters, cluster, cancel);
        if ((await users.ListAsync(cancel)).Any(user => user.Name == "kmsuser"))
        {
            progress.Warning(
                "It has the user kmsuser, so a KMS may have a custom key store in it: nothing that is encrypted under a key of that store can be read without it."
            );
        }
    }

    private async Task<HsmStatus[]> ReadHsmsAsync(DeployedCluster cluster, CancellationToken cancel) =>
        [.. (await new StatusReader(layout, time).ReadAsync(cancel)).Hsms.Where(hsm => hsm.Cluster == cluster.Cluster)];
}
