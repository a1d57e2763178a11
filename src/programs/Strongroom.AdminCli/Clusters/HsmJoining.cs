using Strongroom.AdminCli.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Status;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Clusters;

/// <summary>
/// Creates another HSM for a cluster, starts it, certifies it and lets it join. If an interrupted run has already created an HSM, this continues with that HSM.
/// </summary>
/// <param name="layout">The deployment's directory, DIR.</param>
/// <param name="cluster">An active cluster.</param>
/// <param name="ceremony">The folder of the roots that certified the cluster's other HSMs.</param>
/// <param name="passphrase">The passphrase of the roots' keys. Empty if they are not encrypted.</param>
internal sealed class HsmJoining(Layout layout, DeployedCluster cluster, string ceremony, ReadOnlyMemory<byte> passphrase)
{
    /// <summary>The maximum number of HSMs in a cluster.</summary>
    public const int Most = 28;

    /// <summary>A file whose first line is the new HSM's passphrase. Null: the user is asked for the passphrase if the HSM has one.</summary>
    public string? PassphraseFile { get; init; }

    /// <summary>Returns an HSM that was created for the cluster but has not joined it. Returns null if there is none.</summary>
    public async Task<HsmRecord?> FindBegunAsync(CancellationToken cancel)
    {
        var status = await new StatusReader(layout).ReadAsync(cancel);
        var blank = status
            .Hsms.Where(hsm => hsm.State == HsmRunState.Blank || (hsm.State == HsmRunState.Sealed && !layout.HasJoined(HsmId.Parse(hsm.Hsm))))
            .Select(hsm => hsm.Hsm)
            .ToHashSet();
        return new ClusterControl(layout).Hsms(cluster).FirstOrDefault(hsm => blank.Contains(hsm.Hsm));
    }

    /// <param name="wanted">The properties of the new HSM.</param>
    /// <param name="words">Names and passwords of the admins who approve this. Empty if the cluster's setting auto-join is on.</param>
    /// <param name="again">The command that continues from here, for messages.</param>
    public async Task<HsmRecord> RunAsync(NewHsm wanted, WireAdminWord[] words, string again, CancellationToken cancel)
    {
        var steps = HsmBirth.Steps(layout, PassphraseFile);
        var hsm = await FindBegunAsync(cancel) ?? await HsmBirth.Creation(layout, PassphraseFile).RunAsync(cluster, wanted, cancel);
        await HsmBirth.StartAsync(steps, layout, hsm, again, cancel, PassphraseFile, PipedSecret.Unseals); // may ask for a passphrase
        await Screen.StepAsync(
            $"{hsm.Hsm} joins {cluster.Cluster}",
            async () =>
            {
                await steps.CertifyAsync(hsm, ceremony, passphrase, cancel);
                await new HsmMembership(layout).JoinAsync(cluster, hsm, ceremony, words, cancel);
                return hsm;
            },
            joined => $"{joined.Hsm} has joined {cluster.Cluster}; it runs on {joined.Address} in zone {joined.Zone}"
        );
        return hsm;
    }
}
