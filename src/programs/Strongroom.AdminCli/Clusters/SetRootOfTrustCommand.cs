using System.CommandLine;
using Strongroom.AdminCli.Status;
using Strongroom.AdminCli.Supervision;
using Strongroom.AdminCli.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Status;

namespace Strongroom.AdminCli.Clusters;

/// <summary><c>strongroom hsm set-root-of-trust</c> changes what unseals HSMs, while they serve.</summary>
internal static class SetRootOfTrustCommand
{
    private static readonly Option<string?> Hsm = new("--hsm")
    {
        Description = "HSM id; if not given, each HSM of the cluster on this machine",
        HelpName = "HSM",
    };
    private static readonly Option<string?> Kind = RootOfTrustOptions.Kind("the present type", [.. RootsOfTrust.All.Except([RootsOfTrust.InFile])]);
    private static readonly Option<bool> Shares = new("--shares") { Description = "allow the change with the recovery shares instead of the TPM" };

    public static Command Create() =>
        CommandLineOptions.Command(
            "set-root-of-trust",
            "Change what unseals an HSM, while it serves: another type, passphrase or set of shares, or other PCRs. The HSM's own program asks for the present secret and the new one.",
            "strongroom hsm set-root-of-trust --root-of-trust tpm2 --share-set /media/vault/shares",
            RunAsync,
            [CommandLineOptions.Directory, ClusterCommand.Cluster, Hsm, Kind, .. RootOfTrustOptions.Details, Shares]
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        using var turn = await HsmChanges.BeginAsync(layout, Screen.Progress, cancel);
        var clusters = new ClusterControl(layout);
        var cluster = clusters.Find(parsed.GetValue(ClusterCommand.Cluster));
        var wanted = parsed.GetValue(Hsm) is { } id ? HsmId.Parse(id).Value : null;
        var hsms = clusters.Hsms(cluster).Where(hsm => (wanted ?? hsm.Hsm) == hsm.Hsm).ToArray();
        if (hsms.Length == 0)
        {
            throw new RefusalException(
                $"{cluster.Cluster} has no HSM {(wanted is null ? "" : wanted + " ")}on this machine.",
                OwnCommand.In(layout, "hsm list")
            );
        }

        var status = await new StatusReader(layout).ReadHsmsAsync(cancel);
        foreach (var hsm in hsms)
        {
            RequireReady(layout, status.Hsms.Single(seen => seen.Hsm == hsm.Hsm));
        }

        string[] options =
        [
            .. parsed.GetValue(Kind) is { } kind ? ["--root-of-trust", kind] : Array.Empty<string>(),
            .. RootOfTrustOptions.Given(parsed),
            .. parsed.GetValue(Shares) ? ["--shares"] : Array.Empty<string>(),
        ];
        foreach (var hsm in hsms)
        {
            await ChangeAsync(layout, hsm, options, cancel);
        }

        if (clusters.Hsms(cluster).Any(hsm => RootsOfTrust.HasPassphrase(hsm.RootOfTrust)))
        {
            Screen.Line(
                "If the service's credential contains an earlier passphrase, replace it (docs/start/installing.md). Otherwise the HSM stays sealed after its next start."
            );
        }

        Screen.Line(
            $"Earlier backups still open with the earlier passphrase, shares or root.key. This includes the automatic ones in {layout.Regions} and in the region's store."
        );
        Screen.Line("Make a new backup, and delete the earlier ones:");
        Screen.Command(OwnCommand.In(layout, "backup", "--cluster", cluster.Cluster));
        return 0;
    }

    private static void RequireReady(Layout layout, HsmStatus hsm)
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

    private static async Task ChangeAsync(Layout layout, HsmRecord hsm, string[] options, CancellationToken cancel)
    {
        Screen.Note($"{hsm.Hsm} of {hsm.Cluster}");
        string[] arguments = ["set-root-of-trust", "--state", layout.Hsm(HsmId.Parse(hsm.Hsm)), .. options];
        var isChanged = await HsmCommand.RunAsync(arguments, takesPassphrase: true, cancel);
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
            Screen.Warning(
                $"root.key of {hsm.Hsm} is destroyed, but a copy of it would still open this HSM. If a copy may exist, replace the HSM with `hsm add` and `hsm remove`."
            );
        }
    }
}
