using Strongroom.AdminCli.Supervision;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.ChangingRootOfTrust;

namespace Strongroom.AdminCli.Clusters;

/// <summary><c>strongroom hsm set-root-of-trust</c> changes what unseals HSMs, while they serve.</summary>
internal static class SetRootOfTrustCommand
{
    private static readonly Argument<string?> Hsm = new("HSM")
    {
        Description = "HSM id; if not given, each HSM of the cluster on this machine",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private static readonly Option<string?> Kind = RootOfTrustOptions.Kind("the present type", [.. RootsOfTrust.All.Except([RootsOfTrust.InFile])]);
    private static readonly Option<bool> Shares = new("--shares")
    {
        Description = "allow the change with the recovery shares. Without them, admins must approve other shares, another TPM or another external key",
    };

    public static Command Create() =>
        DeploymentCommand.Create(
            "set-root-of-trust",
            "Change what unseals an HSM, while it serves: another type, passphrase, external key or set of shares, or other PCRs. The HSM gets a new root key, and with a new secret the cluster gets a new key too. The HSM's own program asks for the present secret and the new one.",
            "strongroom hsm set-root-of-trust --root-of-trust tpm2 --share-set /media/vault/shares",
            RunAsync,
            [ClusterCommand.Cluster, Hsm, Kind, .. RootOfTrustOptions.Details, Shares]
        );

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var kind = RootOfTrustOptions.Pair(Kind, parsed.GetValue(Kind));
        string[] shares = parsed.GetValue(Shares) ? ["--shares"] : [];
        string[] options = [.. kind, .. RootOfTrustOptions.Given(parsed), .. shares];
        var change = new RootOfTrustChange(parsed.Layout(), new TerminalHsmCommands(), Screen.Progress, TimeProvider.System);
        await change.RunAsync(parsed.GetValue(ClusterCommand.Cluster), parsed.GetValue(Hsm), options, cancel);
    }
}
