using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Pool;
using Strongroom.Deployment.Hsms.Removing;
using Strongroom.Wire;

namespace Strongroom.CloudHsmApi.Hsms;

/// <summary>The HSMs on other machines, which this API or commands have created there.</summary>
internal sealed class RemoteFleet(Layout layout, TimeProvider time)
{
    private readonly PoolHosts _pool = new(layout, time);
    private readonly ClusterControl _clusters = new(layout);

    public async Task<HsmSnapshot[]> DescribeAsync(string cluster, CancellationToken cancel)
    {
        var made = _pool.Read().Hsms.Where(hsm => hsm.Cluster == cluster).ToArray();
        if (
            DeploymentFile.Read(layout).Clusters.FirstOrDefault(known => known.Cluster == cluster) is not { } deployed
            || !new ClusterStore(layout, deployed).IsEtcd
        )
        {
            return [];
        }

        HsmDescription[] there = [];
        try
        {
            there = (await _clusters.DescribeAsync(deployed, cancel)).Hsms;
        }
        catch (Exception silent) when (silent is RefusalException or HsmUnreachableException)
        {
            // No HSM of the cluster answers, so the list stays empty.
        }

        var local = _clusters.Hsms(deployed).Select(hsm => hsm.Hsm).ToHashSet();
        if (there.All(member => local.Contains(member.Hsm)))
        {
            // The HSMs of this machine may be sealed or stopped. Their files list the others.
            there = await _clusters.DescribeElsewhereAsync(deployed, cancel);
        }

        return
        [
            .. from hsm in made
            let host = _pool.HostOf(hsm.Hsm)
            let member = Array.Find(there, member => member.Hsm == hsm.Hsm)
            select new HsmSnapshot(
                hsm.Hsm,
                host.Zone,
                member?.Address ?? host.Address,
                member is { State: CloudHsmState.Active } ? HsmState.Active : null,
                member?.Cause ?? "The cluster does not know it yet."
            ),
            .. there
                .Where(member => !local.Contains(member.Hsm) && made.All(hsm => hsm.Hsm != member.Hsm))
                .Select(member => new HsmSnapshot(
                    member.Hsm,
                    member.Zone,
                    member.Address,
                    member.State == CloudHsmState.Active ? HsmState.Active : null,
                    member.Cause
                )
                {
                    IsForeign = true,
                }),
        ];
    }

    public async Task RemoveAsync(PoolHost host, DeployedCluster cluster, string hsm, CancellationToken cancel)
    {
        // Before an interruption, the cluster may already have removed it.
        if ((await _clusters.DescribeAsync(cluster, cancel)).Hsms.Any(member => member.Hsm == hsm))
        {
            await new HsmMembership(layout, time).RemoveRemoteAsync(cluster, hsm, () => PoolHosts.EraseAsync(host, hsm, cancel), [], cancel);
        }

        await _pool.DeleteAsync(host, cluster.Cluster, hsm, cancel);
    }
}
