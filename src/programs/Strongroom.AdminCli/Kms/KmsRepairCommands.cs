using Strongroom.AdminCli.Approvals;
using Strongroom.Deployment.Servers.Kms;

namespace Strongroom.AdminCli.Kms;

/// <summary><c>strongroom kms policy replace</c> and <c>kms record</c> repair the KMS.</summary>
internal static class KmsRepairCommands
{
    private static readonly Argument<string> Key = new("KEY") { Description = "the key: id or ARN" };
    private static readonly Option<string?> Policy = new("--policy-file")
    {
        Description = "the new key policy, JSON (default: a policy that leaves the decision to the IAM policies of the key's account)",
        HelpName = "FILE",
    };
    private static readonly Option<string> From = NewOption.Required(
        "--from-dir",
        "folder into which `strongroom restore --dir` has restored a backup with these records",
        "DIR"
    );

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
            ExampleHelp.Group(
                "policy",
                "Repair the policy of a KMS key.",
                DeploymentCommand.Create(
                    "replace",
                    "Replace a key policy that locks everybody out. Needs the cluster's quorum of admins. Prints the new policy.",
                    "strongroom kms policy replace 1234abcd-12ab-34cd-56ef-1234567890ab --as admin",
                    ReplaceAsync,
                    [Key, Policy, .. CommandApprovals.Options]
                )
            ),
            ExampleHelp.Group(
                "record",
                "Repair damaged records of the KMS.",
                DeploymentCommand.Create(
                    "set-aside",
                    "Set damaged KMS records aside, so that the KMS serves again. Needs the cluster's quorum of admins.",
                    "strongroom kms record set-aside --as admin",
                    SetAsideAsync,
                    [GiveUp, .. CommandApprovals.Options]
                ),
                DeploymentCommand.Create(
                    "restore",
                    "Restore the records that were set aside from a backup. Needs the cluster's quorum of admins.",
                    "strongroom kms record restore --from-dir /srv/rescue --as admin",
                    RestoreAsync,
                    [From, KmipObject, WithoutTakenNames, .. CommandApprovals.Options]
                )
            ),
        ];

    private static Task ReplaceAsync(ParseResult parsed, CancellationToken cancel) =>
        CreateRepair(parsed, "to approve this policy", cancel).ReplacePolicyAsync(parsed.GetValue(Key)!, parsed.GetValue(Policy), cancel);

    private static Task SetAsideAsync(ParseResult parsed, CancellationToken cancel) =>
        parsed.GetValue(GiveUp) is { } path
            ? CreateRepair(parsed, purpose: "to give it up", cancel).GiveUpAsync(path, cancel)
            : CreateRepair(parsed, purpose: "to go on without them", cancel).SetAsideAsync(CalledCommand.FormatToRepeat(parsed), cancel);

    private static async Task RestoreAsync(ParseResult parsed, CancellationToken cancel)
    {
        var repair = CreateRepair(parsed, "to restore them", cancel);
        var folder = parsed.GetValue(From)!;
        var id = parsed.GetValue(KmipObject);
        await (id is null ? repair.RestoreAsync(folder, cancel) : repair.RestoreObjectAsync(folder, id, cancel));
    }

    private static async Task<ReadOnlyMemory<byte>> ApproveAsync(ParseResult parsed, KmsRecord kms, string statement, string purpose, CancellationToken cancel)
    {
        using var approvals = new CommandApprovals(parsed) { ClusterId = kms.Cluster };
        var clusters = new ClusterControl(parsed.Layout());
        var credentials = approvals.AskAdmins(purpose);
        ReadOnlyMemory<byte> approval = default;
        await approvals.RunAsync(async () => approval = await clusters.ApproveRepairAsync(clusters.Find(kms.Cluster), statement, credentials, cancel), cancel);
        return approval;
    }

    private static KmsRepair CreateRepair(ParseResult parsed, string purpose, CancellationToken cancel) =>
        new(
            parsed.Layout(),
            (kms, statement) => ApproveAsync(parsed, kms, statement, purpose, cancel),
            KmsPartnerCommands.CallKmsAsync,
            Screen.Progress,
            TimeProvider.System
        )
        {
            WithoutTakenNames = parsed.GetValue(WithoutTakenNames),
        };
}
