using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;

namespace Strongroom.Deployment.Setup;

/// <summary>The choices of <c>cluster create</c>, <c>apply</c> and the CloudHSM API. Their customer gets the activation code, and does the rest.</summary>
/// <param name="again">The command that continues after an HSM has stayed sealed.</param>
public sealed class UnclaimedCluster(DeployedCluster cluster, NewHsm first, string again = "", byte[]? rootsPassphrase = null) : SetupChoices
{
    public override string Command => "cluster create";

    public string Again => again;

    public override Task<DeployedCluster> PrepareClusterAsync(CancellationToken cancel) => Task.FromResult(cluster);

    public override NewHsm ChooseHsm(DeployedCluster cluster, int index) => first;

    public override Task<HsmRunState> StartAsync(HsmProvisioner provisioner, HsmRecord hsm, CancellationToken cancel) =>
        provisioner.StartAsync(hsm, again, cancel);

    public override byte[] ReadRootsPassphrase() => rootsPassphrase ?? [];
}
