using Strongroom.Hsm;
using Strongroom.Hsm.Cluster;

namespace Strongroom.HsmHost.Membership;

/// <summary>Asks the other HSMs before require-fips-provider is turned on, because that setting stops each HSM without a provider.</summary>
internal sealed class PeerProviders(ClusterIdentity cluster, Module module)
{
    /// <summary>Asks the other HSMs whether require-fips-provider can be turned on. Returns why not, or null.</summary>
    /// <remarks>The caller's change of settings checks this HSM's own provider and the cluster's mode.</remarks>
    public async Task<Cause?> FindRefusalAsync(CancellationToken cancel)
    {
        var ownInfo = module.Cluster.GetInfo();
        if (ownInfo.Mode != ClusterMode.Fips || module.Cluster.RequiresFipsProvider || module.Membership.Certificate is not { } certificate)
        {
            return null;
        }

        foreach (var peer in module.Membership.Members.Where(member => member.Hsm != ownInfo.Hsm))
        {
            var info = await PeerCall.AskAsync<GetClusterInfoRequest, GetClusterInfoReply>(cluster, peer, certificate, new(), cancel);
            if (info is not { } answer || answer.Hsm != peer.Hsm)
            {
                return new(Rv.ActionProhibited, $"{peer.Hsm} does not answer, so it may lack a FIPS provider. Start or remove it first");
            }

            if (!answer.FipsProvider)
            {
                return new(Rv.ActionProhibited, $"{peer.Hsm} has no FIPS provider. On its machine, run `strongroom fips enable`, and restart it");
            }
        }

        return null;
    }
}
