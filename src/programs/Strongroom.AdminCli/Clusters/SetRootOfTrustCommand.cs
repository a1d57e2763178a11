using Strongroom.AdminCli.Supervision;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.ChangingRootOfTrust;

namespace Strongroom.AdminCli.Clusters;

/// <summary><c>strongroom root-of-trust set</c> changes what unseals HSMs, while they serve.</summary>
internal static class SetRootOfTrustCommand
{
    private static readonly Argument<string?> Kind = new Argument<string?>("KIND")
    {
        Description = "how the HSM is unsealed (docs/operate/roots-of-trust.md); if not given, the present kind",
        Arity = ArgumentArity.ZeroOrOne,
    }.AcceptOnlyFromAmong([.. RootsOfTrust.All.Except([RootsOfTrust.InFile])]);
    private static readonly Option<string?> Hsm = new("--hsm")
    {
        Description = "HSM id; if not given, each HSM of the cluster on this machine",
        HelpName = "HSM",
    };
    private static readonly Option<bool> Shares = new("--shares")
    {
        Description = "allow the change with the recovery shares. Without them, admins must approve other shares, another TPM or another external key",
    };

    public static Command Create() => ExampleHelp.Group("root-of-trust", "Change what unseals the HSMs.", CreateSet());

    private static Command CreateSet() =>
        DeploymentCommand.Create(
            "set",
            "Change what unseals an HSM, while it serves: another kind, passphrase, external key or set of shares, or other PCRs. The HSM gets a new root key, and with a new secret the cluster gets a new key too. The HSM's own program asks for the present secret and the new one.",
            "strongroom root-of-trust set tpm2 --share-set /media/vault/shares",
            RunAsync,
            [ClusterCommand.Cluster, Hsm, Kind, .. RootOfTrustOptions.Details, Shares]
        );

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        string[] kind = parsed.GetValue(Kind) is { } chosen ? ["--root-of-trust", chosen] : [];
        string[] shares = parsed.GetValue(Shares) ? ["--shares"] : [];
        string[] options = [.. kind, .. RootOfTrustOptions.ToHsmArguments(parsed), .. shares];
        var change = new RootOfTrustChange(parsed.Layout(), new TerminalHsmCommands(), Screen.Progress, TimeProvider.System);
        await change.RunAsync(parsed.GetValue(ClusterCommand.Cluster), parsed.GetValue(Hsm), options, cancel);
        await ProtectCommand.OfferAsync(parsed.Layout(), parsed.FindCluster(), cancel);
    }
}
