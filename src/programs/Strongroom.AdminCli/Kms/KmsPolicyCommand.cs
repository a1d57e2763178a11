using System.CommandLine;
using System.Text.Json.Nodes;
using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Reporting;
using Strongroom.Files;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Kms;

/// <summary>
/// <c>strongroom kms replace-policy</c> replaces a key policy that locks everybody out. The cluster's admins see the new policy before they approve it.
/// </summary>
internal static class KmsPolicyCommand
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

    public static Command Create() =>
        CommandLineOptions.Command(
            "replace-policy",
            "Replace a key policy that locks everybody out. Needs the cluster's quorum of admins. Each admin sees the new policy first.",
            "strongroom kms replace-policy --key 1234abcd-12ab-34cd-56ef-1234567890ab --as admin",
            ReplaceAsync,
            [CommandLineOptions.Directory, Key, Policy, .. AdminWordsInput.Options]
        );

    private static async Task<int> ReplaceAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var made = new KmsFiles(layout).Read() ?? throw new RefusalException($"{layout.Root} has no KMS.", OwnCommand.In(layout, "kms create"));
        var request = new JsonObject { ["KeyId"] = parsed.GetValue(Key) };
        if (parsed.GetValue(Policy) is { } file)
        {
            request["Policy"] = await SavedText.ReadFileAsync(file, cancel);
        }

        var wanted = await KmsPartnerCommands.AskAsync("ReplaceKeyPolicy", (JsonObject)request.DeepClone(), cancel);
        Screen.Line($"The new policy of {wanted["KeyId"]}:");
        Screen.Line(wanted["Policy"]!.GetValue<string>());
        Screen.Line();
        var words = new List<WireAdminWord>();
        try
        {
            AdminWordsInput.Read(parsed, words, "to approve this policy");
            var clusters = new ClusterControl(layout);
            var approval = await clusters.ApproveRepairAsync(clusters.Find(made.Cluster), wanted["Statement"]!.GetValue<string>(), [.. words], cancel);
            request["Approval"] = Convert.ToBase64String(approval.Span);
        }
        finally
        {
            AdminWordsInput.Wipe(words);
        }

        await KmsPartnerCommands.AskAsync("ReplaceKeyPolicy", request, cancel);
        Screen.Done($"{wanted["KeyId"]} has this policy");
        return 0;
    }
}
