using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Provisioning;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Status;

namespace Strongroom.Deployment.Hsms;

/// <summary>Changes what unseals HSMs, while they serve.</summary>
public sealed class RootOfTrustChange(Layout layout, IHsmCommands commands, IProgress<ProgressReport> progress, TimeProvider time)
{
    /// <param name="hsmId">Null: each HSM of the cluster on this machine.</param>
    /// <param name="options">The options of <c>strongroom-hsm set-root-of-trust</c>.</param>
    public async Task RunAsync(string? clusterId, string? hsmId, string[] options, CancellationToken cancel)
    {
        using var turn = await HsmChanges.BeginAsync(layout, progress, time, cancel);
        var clusters = new ClusterControl(layout);
        var cluster = clusters.Find(clusterId);
        var wanted = hsmId is { } id ? HsmId.Parse(id).Value : null;
        var hsms = clusters.Hsms(cluster).Where(hsm => (wanted ?? hsm.Hsm) == hsm.Hsm).ToArray();
        if (hsms.Length == 0)
        {
            throw new RefusalException(
                $"{cluster.Cluster} has no HSM {(wanted is null ? "" : wanted + " ")}on this machine.",
                OwnCommand.In(layout, "hsm list")
            );
        }

        var status = await new StatusReader(layout, time).ReadHsmsAsync(cancel);
        foreach (var hsm in hsms)
        {
            RequireReady(status.Hsms.Single(seen => seen.Hsm == hsm.Hsm));
        }

        foreach (var hsm in hsms)
        {
            await ChangeAsync(hsm, options, cancel);
        }

        if (clusters.Hsms(cluster).Any(hsm => RootsOfTrust.HasPassphrase(hsm.RootOfTrust)))
        {
            progress.Line(
                "If the service's credential contains an earlier passphrase, replace it (docs/start/installing.md). Otherwise the HSM stays sealed after its next start."
            );
        }

        progress.Line(
            $"Earlier backups still open with the earlier passphrase, shares or root.key. This includes the automatic ones in {layout.Regions} and in the region's store."
        );
        progress.Line("Make a new backup, and delete the earlier ones:");
        progress.Command(OwnCommand.In(layout, "backup", "--cluster", cluster.Cluster));
    }

    private void RequireReady(HsmStatus hsm)
    {
        if (hsm.State is HsmRunState.Down or HsmRunState.Failed or HsmRunState.Sealed or HsmRunState.Starting)
        {
            throw new RefusalException($"Nothing was changed, because {hsm.Hsm} is {hsm.State.ToText()}: {hsm.Cause}", NextCommand.For(layout.Root, hsm));
        }

        if (RootsOfTrust.FindRootKeyCopy(layout, hsm.Hsm) is { } copy)
        {
            throw new RefusalException(
                $"Nothing was changed, because {copy} would still open {hsm.Hsm}.",
                "That file opens the backups of the CloudHSM API. Move it to another medium, and repeat the command."
            );
        }
    }

    private async Task ChangeAsync(HsmRecord hsm, string[] options, CancellationToken cancel)
    {
        progress.Note($"{hsm.Hsm} of {hsm.Cluster}");
        string[] arguments = ["set-root-of-trust", "--state", layout.Hsm(HsmId.Parse(hsm.Hsm)), .. options];
        var isChanged = await commands.RunAsync(arguments, takesPassphrase: true, cancel);
        RootsOfTrust.Follow(layout, hsm); // Also after a refusal, because an earlier run may have been interrupted here.
        if (!isChanged)
        {
            throw new RefusalException(
                $"{hsm.Hsm} keeps its root of trust; the line above says why.",
                $"Remove the cause, and repeat the command with --hsm {hsm.Hsm}."
            );
        }

        if (hsm.RootOfTrust == RootsOfTrust.InFile)
        {
            progress.Warning(
                $"root.key of {hsm.Hsm} is destroyed, but a copy of it would still open this HSM. If a copy may exist, replace the HSM with `hsm add` and `hsm remove`."
            );
        }
    }
}
