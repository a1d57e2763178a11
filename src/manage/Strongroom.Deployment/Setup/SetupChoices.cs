using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Procedures;

namespace Strongroom.Deployment.Setup;

/// <summary>The answers that <see cref="ClusterSetup"/> needs to create a cluster with one HSM.</summary>
public abstract class SetupChoices
{
    /// <summary>The command that continues an interrupted set-up, without options.</summary>
    public abstract string Command { get; }

    /// <inheritdoc cref="Procedure.OptionsToContinue"/>
    public virtual string[]? OptionsToContinue => null;

    /// <summary>Steps before the first HSM is created.</summary>
    public virtual ProcedureStep[] FirstSteps => [];

    /// <summary>Returns the cluster of an earlier run, or a new one. Its store must be ready.</summary>
    public abstract Task<DeployedCluster> PrepareClusterAsync(CancellationToken cancel);

    /// <summary>Returns the choices for an HSM. The first one has the index 0.</summary>
    public abstract NewHsm ChooseHsm(DeployedCluster cluster, int index);

    /// <summary>Starts and unseals an HSM.</summary>
    public abstract Task<HsmRunState> StartAsync(HsmProvisioner provisioner, HsmRecord hsm, CancellationToken cancel);

    /// <summary>Returns the passphrase of the identity CAs. Empty if their keys are not encrypted.</summary>
    public virtual byte[] ReadRootsPassphrase() => [];
}
