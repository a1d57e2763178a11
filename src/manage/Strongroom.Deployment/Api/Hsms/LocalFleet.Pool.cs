using Strongroom.Client;
using Strongroom.Deployment.Api.Records;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Pool;
using Strongroom.Deployment.Status;
using Strongroom.Wire;

namespace Strongroom.Deployment.Api.Hsms;

// HSMs on other machines, created there by this API or by commands.
internal sealed partial class LocalFleet
{
    private readonly PoolHosts _pool = new(layout);

    private async Task<HsmSight[]> LookElsewhereAsync(string cluster, CancellationToken cancel)
    {
        var made = _pool.Read().Hsms.Where(hsm => hsm.Cluster == cluster).ToArray();
        if (Read().Clusters.FirstOrDefault(known => known.Cluster == cluster) is not { } deployed || !new ClusterStore(layout, deployed).IsEtcd)
        {
            return [];
        }

        HsmDescription[] there = [];
        try
        {
            there = (await _clusters.DescribeAsync(deployed, cancel)).Hsms;
        }
        catch (Exception silent) when (silent is DeploymentException or HsmUnreachableException)
        {
            // No HSM of the cluster answers, so the list stays empty.
        }

        var local = Hsms(cluster).Select(hsm => hsm.Hsm).ToHashSet();
        return
        [
            .. from hsm in made
            let host = _pool.HostOf(hsm.Hsm)
            let member = Array.Find(there, member => member.Hsm == hsm.Hsm)
            select new HsmSight(
                hsm.Hsm,
                host.Zone,
                member?.Address ?? host.Address,
                member is { State: CloudHsmState.Active } ? HsmState.Active : null,
                member?.Cause ?? "The cluster does not know it yet."
            ),
            .. there
                .Where(member => !local.Contains(member.Hsm) && made.All(hsm => hsm.Hsm != member.Hsm))
                .Select(member => new HsmSight(member.Hsm, member.Zone, member.Address, member.State == CloudHsmState.Active ? HsmState.Active : null, member.Cause)
                {
                    IsForeign = true,
                }),
        ];
    }

    private async Task RemoveElsewhereAsync(PoolHost host, ClusterEntry cluster, string hsm, CancellationToken cancel)
    {
        // Before an interruption, the cluster may already have removed it.
        if ((await _clusters.DescribeAsync(Deployed(cluster), cancel)).Hsms.Any(member => member.Hsm == hsm))
        {
            await _membership.RemoveRemoteAsync(Deployed(cluster), hsm, () => PoolHosts.EraseAsync(host, hsm, cancel), [], cancel);
        }

        await _pool.DeleteAsync(host, cluster.Cluster, hsm, cancel);
    }
}
