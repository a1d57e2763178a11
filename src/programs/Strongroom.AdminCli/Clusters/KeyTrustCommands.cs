using Strongroom.AdminCli.Approvals;
using Strongroom.AuditClient;
using Strongroom.Deployment.Clusters.KeyRules;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Clusters;

/// <summary><c>strongroom key</c> marks keys as trusted. Owners manage their keys with cloudhsm-cli.</summary>
internal static class KeyTrustCommands
{
    private static readonly Argument<string> Key = new("KEY") { Description = "label or reference (0x…) of a secret or public key" };

    public static Command Create() =>
        ExampleHelp.Group(
            "key",
            "Decide which keys of a cluster are trusted. For all else about keys, see cloudhsm-cli.",
            CommandLineOptions.Command(
                "trust",
                "Let a key wrap sensitive keys under the setting wrap-with-trusted. Approvers see its owner, users and fingerprint.",
                "strongroom key trust escrow --as alice",
                (parsed, cancel) => SetTrustedAsync(parsed, isTrusted: true, cancel),
                [.. CommandApprovals.LoginOptions, Key]
            ),
            CommandLineOptions.Command(
                "untrust",
                "Remove a key's mark as trusted. Its owner may then be able to decrypt the keys that it has wrapped.",
                "strongroom key untrust escrow --as alice",
                (parsed, cancel) => SetTrustedAsync(parsed, isTrusted: false, cancel),
                [.. CommandApprovals.LoginOptions, Key]
            )
        );

    private static async Task SetTrustedAsync(ParseResult parsed, bool isTrusted, CancellationToken cancel)
    {
        var labelOrReference = parsed.GetValue(Key)!;
        using var approvals = new CommandApprovals(parsed) { WaitsOnTerminal = true };
        await using var admin = await approvals.LoginAsync(Role.Admin, cancel);
        var key = FilterText.TryParseNumber(labelOrReference, out var reference) ? reference : await TrustedKeys.FindAsync(admin, labelOrReference, cancel);
        await approvals.RunRequestedAsync(() => TrustedKeys.MarkAsync(admin, key, isTrusted, cancel), cancel);
        Screen.Done($"the key {ClusterKeyList.Reference(key)} is {(isTrusted ? "trusted" : "not trusted")}");
    }
}
