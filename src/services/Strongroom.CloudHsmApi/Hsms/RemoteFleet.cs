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
        var pooled = _pool.Read().Hsms.Where(hsm => hsm.Cluster == cluster).ToArray();
        var deployed = DeploymentFile.Read(layout).Clusters.FirstOrDefault(other => other.Cluster == cluster);
        if (deployed is null || !new ClusterStore(layout, deployed).IsEtcd)
        {
            return [];
        }

        HsmDescription[] members = [];
        try
        {
            members = (await _clusters.DescribeAsync(deployed, cancel)).Hsms;
        }
        catch (Exception silent) when (silent is RefusalException or HsmUnreachableException)
        {
            // No HSM of the cluster answers, so the list stays empty.
        }

        var local = _clusters.Hsms(deployed).Select(hsm => hsm.Hsm).ToHashSet();
        if (members.All(member => local.Contains(member.Hsm)))
        {
            // No remote HSM was listed, perhaps because the local ones are sealed or stopped. Use their files instead.
            members = await _clusters.DescribeRemoteHsmsAsync(deployed, cancel);
        }

        var managed = local.Union(pooled.Select(hsm => hsm.Hsm)).ToHashSet();
        var foreign = members.Where(member => !managed.Contains(member.Hsm));
        return [.. pooled.Select(hsm => DescribePooled(hsm.Hsm, members)).OfType<HsmSnapshot>(), .. foreign.Select(DescribeForeign)];
    }

    public async Task RemoveAsync(PoolHost host, DeployedCluster cluster, string hsm, CancellationToken cancel)
    {
        var members = (await _clusters.DescribeAsync(cluster, cancel)).Hsms;
        if (members.Any(member => member.Hsm == hsm)) // An interrupted run may already have removed it.
        {
            await new HsmMembership(layout, time).RemoveRemoteAsync(cluster, hsm, () => PoolHosts.EraseAsync(host, hsm, cancel), [], cancel);
        }

        await _pool.DeleteAsync(host, cluster.Cluster, hsm, cancel);
    }

    private static HsmState? StateOf(HsmDescription? member) => member?.State == CloudHsmState.Active ? HsmState.Active : null;

    private static HsmSnapshot DescribeForeign(HsmDescription member) =>
        new(member.Hsm, member.Zone, member.Address, StateOf(member), member.Cause) { IsForeign = true };

    // Returns null if the HSM was deleted in the meantime.
    private HsmSnapshot? DescribePooled(string hsm, HsmDescription[] members)
    {
        if (_pool.HostOf(hsm) is not { } host)
        {
            return null;
        }

        var member = Array.Find(members, other => other.Hsm == hsm);
        var cause = member?.Cause ?? "The cluster does not know it yet.";
        return new(hsm, host.Zone, member?.Address ?? host.Address, StateOf(member), cause);
    }
}
