using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers.Trail.Archiving;

namespace Strongroom.Deployment.Clusters.Deleting;

/// <summary>
/// Removes a cluster from DIR: stops its HSMs, then deletes their files and the cluster's store. strongroom.json lists the cluster until everything is deleted,
/// so an interrupted deletion can be repeated. The caller must have the deployment's <see cref="ChangeLock"/>.
/// </summary>
public sealed class ClusterDeletion(Layout layout, TimeProvider? time = null)
{
    public async Task RunAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        var hsms = new ClusterControl(layout).Hsms(cluster);
        new RootKeyCopies(layout).CopyUsedKeys(hsms);

        // The supervisor stops a process when strongroom.json no longer lists it.
        bool IsOfOtherCluster(HsmRecord hsm) => hsm.Cluster != cluster.Cluster;
        var remaining = DeploymentFile.Change(layout, record => record with { Hsms = [.. record.Hsms.Where(IsOfOtherCluster)] });
        var supervisor = new SupervisorControl(layout, time);
        await supervisor.AwaitRemovedAsync([.. hsms.Select(hsm => hsm.Hsm)], cancel);
        if (cluster.Etcd is not null || cluster.Member is not null)
        {
            DeploymentFile.Change(layout, cluster, listed => listed with { Etcd = null, Member = null });
            var etcdProcesses = cluster.Etcd?.Select(member => member.Name) ?? [MemberProgram.Name];
            await supervisor.AwaitRemovedAsync([.. etcdProcesses], cancel);
        }

        foreach (var folder in new ClusterFolder(layout, cluster.Id).ListWithHsmFolders(hsms, remaining.Hsms))
        {
            var name = Path.GetFileName(folder);
            await RootsOfTrust.DestroyAsync(folder, cancel);
            if (cluster.Etcd is null && ClusterStore.UsesEtcd(folder) && ResourceName.IsValid(name, "hsm-"))
            {
                KeptAuditLogs.Keep(layout, HsmId.Parse(name)); // the cluster may continue on other machines
                await new EndedAuditLogs(layout).TrySendKeptAsync(cluster.Cluster, name, cancel);
            }

            ClusterFolder.Delete(folder);
        }

        HsmDraft.DeleteAbandoned(layout);
        new Journal(layout).EndAllOf(cluster.Cluster);
        ClientFiles.Remove(layout, cluster);
        DeploymentFile.Change(layout, deployment => deployment with { Clusters = [.. deployment.Clusters.Where(listed => listed.Cluster != cluster.Cluster)] });
    }
}
