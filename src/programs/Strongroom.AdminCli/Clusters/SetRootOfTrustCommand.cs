using Strongroom.AdminCli.Supervision;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.ChangingRootOfTrust;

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
    private static readonly Option<bool> Shares = new("--shares")
    {
        Description = "allow the change with the recovery shares. Without them, admins must approve other shares, another TPM or another external key",
    };

    public static Command Create() =>
        CommandLineOptions.Command(
            "set-root-of-trust",
            "Change what unseals an HSM, while it serves: another type, passphrase, external key or set of shares, or other PCRs. The HSM gets a new root key, and with a new secret the cluster gets a new key too. The HSM's own program asks for the present secret and the new one.",
            "strongroom hsm set-root-of-trust --root-of-trust tpm2 --share-set /media/vault/shares",
            RunAsync,
            [CommandLineOptions.Directory, ClusterCommand.Cluster, Hsm, Kind, .. RootOfTrustOptions.Details, Shares]
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        string[] options =
        [
            .. parsed.GetValue(Kind) is { } kind ? ["--root-of-trust", kind] : Array.Empty<string>(),
            .. RootOfTrustOptions.Given(parsed),
            .. parsed.GetValue(Shares) ? ["--shares"] : Array.Empty<string>(),
        ];
        var change = new RootOfTrustChange(parsed.Layout(), new TerminalHsmCommands(), Screen.Progress, TimeProvider.System);
        await change.RunAsync(parsed.GetValue(ClusterCommand.Cluster), parsed.GetValue(Hsm), options, cancel);
        return 0;
    }
}
