using Strongroom.Deployment.Ceremony;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Status;
using Strongroom.Deployment.Supervision;

namespace Strongroom.Deployment.Clusters;

/// <summary>Creates an UNINITIALIZED cluster with one HSM. Steps that are already done are skipped, so an interrupted creation can be continued.</summary>
public sealed class BirthSteps(Layout layout, HsmCreation creation)
{
    private readonly ClusterControl _clusters = new(layout);

    /// <summary>Returns the cluster's HSM. Creates it if the cluster has none.</summary>
    public async Task<HsmRecord> HsmAsync(DeployedCluster cluster, NewHsm wanted, CancellationToken cancel) =>
        _clusters.Hsms(cluster) is [var first, ..] ? first : await creation.RunAsync(cluster, wanted, cancel);

    /// <summary>Starts the HSM and waits until it answers.</summary>
    /// <returns>The HSM's status: blank if it is new, sealed if it waits for its passphrase, down or failed if it does not run.</returns>
    public async Task<HsmStatus> StartAsync(HsmRecord hsm, CancellationToken cancel) =>
        (await new Readiness(layout).StartAsync(cancel)).Hsms.Single(known => known.Hsm == hsm.Hsm);

    /// <summary>Certifies the HSM's hardware identity, unless it is already certified.</summary>
    public Task<bool> CertifyAsync(HsmRecord hsm, string ceremony, ReadOnlyMemory<byte> passphrase, CancellationToken cancel) =>
        HsmCertification.RunAsync(_clusters.ControlSocket(hsm), new CeremonyRoots(ceremony), passphrase, cancel);
}
