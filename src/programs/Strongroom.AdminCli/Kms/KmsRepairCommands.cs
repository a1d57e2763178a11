using Strongroom.AdminCli.Approvals;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Servers.Kms;

namespace Strongroom.AdminCli.Kms;

/// <summary><c>strongroom kms replace-policy</c>, <c>set-aside</c> and <c>restore-records</c> repair the KMS.</summary>
internal static class KmsRepairCommands
{
    private static readonly Option<string> Key = new("--key")
    {
        Description = "the key: id or ARN",
        HelpName = "KEY",
        Required = true,
    };
    private static readonly Option<string?> Policy = new("--policy-file")
    {
        Description = "the new key policy, JSON (default: a policy that leaves the decision to the IAM policies of the key's account)",
        HelpName = "FILE",
    };
    private static readonly Option<string> From = new("--from")
    {
        Description = "folder into which `strongroom restore --dir` has restored a backup with these records",
        HelpName = "DIR",
        Required = true,
    };

    private static readonly Option<string?> KmipObject = new("--kmip-object")
    {
        Description = "restore only this KMIP object, even if it was deleted and not set aside",
        HelpName = "ID",
    };
    private static readonly Option<bool> WithoutTakenNames = new("--without-taken-names")
    {
        Description = "restore a KMIP object even if it loses names that other objects have now",
    };
    private static readonly Option<string?> GiveUp = new("--give-up")
    {
        Description = "instead, give up a record that was set aside, such as keys/REGION/ID. The HSMs then no longer keep old domain keys for it",
        HelpName = "PATH",
    };

    public static IEnumerable<Command> Create() =>
        [
            CommandLineOptions.Command(
                "replace-policy",
                "Replace a key policy that locks everybody out. Needs the cluster's quorum of admins. Prints the new policy.",
                "strongroom kms replace-policy --key 1234abcd-12ab-34cd-56ef-1234567890ab --as admin",
                ReplaceAsync,
                [CommandLineOptions.Directory, Key, Policy, .. CommandApprovals.Options]
            ),
            CommandLineOptions.Command(
                "set-aside",
                "Set damaged KMS records aside, so that the KMS serves again. Needs the cluster's quorum of admins.",
                "strongroom kms set-aside --as admin",
                SetAsideAsync,
                [CommandLineOptions.Directory, GiveUp, .. CommandApprovals.Options]
            ),
            CommandLineOptions.Command(
                "restore-records",
                "Restore the records that were set aside from a backup. Needs the cluster's quorum of admins.",
                "strongroom kms restore-records --from /srv/rescue --as admin",
                RestoreAsync,
                [CommandLineOptions.Directory, From, KmipObject, WithoutTakenNames, .. CommandApprovals.Options]
            ),
        ];

    private static async Task<int> ReplaceAsync(ParseResult parsed, CancellationToken cancel)
    {
        await Repair(parsed, "to approve this policy", cancel).ReplacePolicyAsync(parsed.GetValue(Key)!, parsed.GetValue(Policy), cancel);
        return 0;
    }

    private static async Task<int> SetAsideAsync(ParseResult parsed, CancellationToken cancel)
    {
        await (
            parsed.GetValue(GiveUp) is { } path
                ? Repair(parsed, "to give it up", cancel).GiveUpAsync(path, cancel)
                : Repair(parsed, "to go on without them", cancel).SetAsideAsync(CalledCommand.Again(parsed), cancel)
        );
        return 0;
    }

    private static async Task<int> RestoreAsync(ParseResult parsed, CancellationToken cancel)
    {
        var repair = Repair(parsed, "to restore them", cancel);
        var folder = parsed.GetValue(From)!;
        await (parsed.GetValue(KmipObject) is { } id ? repair.RestoreObjectAsync(folder, id, cancel) : repair.RestoreAsync(folder, cancel));
        return 0;
    }

    private static async Task<ReadOnlyMemory<byte>> ApproveAsync(ParseResult parsed, KmsRecord made, string statement, string purpose, CancellationToken cancel)
    {
        using var approvals = new CommandApprovals(parsed) { ClusterId = made.Cluster };
        var clusters = new ClusterControl(parsed.Layout());
        await new EarlierHsms(clusters, clusters.Find(made.Cluster)).RequireReadableAsync(statement, cancel);
        var credentials = approvals.AskAdmins(purpose);
        ReadOnlyMemory<byte> approval = default;
        await approvals.RunAsync(async () => approval = await clusters.ApproveRepairAsync(clusters.Find(made.Cluster), statement, credentials, cancel), cancel);
        return approval;
    }

    private static KmsRepair Repair(ParseResult parsed, string purpose, CancellationToken cancel) =>
        new(
            parsed.Layout(),
            (kms, statement) => ApproveAsync(parsed, kms, statement, purpose, cancel),
            KmsPartnerCommands.AskAsync,
            Screen.Progress,
            TimeProvider.System
        )
        {
            WithoutTakenNames = parsed.GetValue(WithoutTakenNames),
        };
}
