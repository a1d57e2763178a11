using System.CommandLine.Invocation;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.AdminCli.Approvals;

/// <summary>
/// Lets passwords or a token file approve the commands that the setting approve-rights guards. The KMS refuses such a command and opens a request. So the command
/// runs again when that request is approved.
/// </summary>
internal static class RightsCommands
{
    private static readonly string[] GuardedCommands =
    [
        "console login",
        "console enable",
        "console oidc disable",
        "console oidc enable",
        "endpoint proxy-protocol set",
        "iam enable",
        "iam group add",
        "iam group delete",
        "iam group remove",
        "iam access-key create",
        "iam access-key enable",
        "iam policy delete",
        "iam policy create",
        "iam oidc-provider create",
        "iam role create",
        "iam role set",
        "kmip client create",
        "kmip scope set",
        "kmip client renew",
        "kmip object restore",
        "vault token create",
        "xks credential create",
        "xks key-store create",
    ];

    public static void AddApprovals(Command root)
    {
        foreach (var path in GuardedCommands)
        {
            var command = path.Split(' ').Aggregate(root, SubcommandOf);
            var action = (AsynchronousCommandLineAction)command.Action!;
            Array.ForEach([.. CommandApprovals.Options, Clusters.SecondFactorLogin.Token], command.Add);
            command.SetAction((parsed, cancel) => RunAsync(action, parsed, cancel));
        }

        static Command SubcommandOf(Command parent, string name) => parent.Subcommands.First(sub => sub.Name == name);
    }

    // Runs a command that may need the admins' approval in the KMS's cluster. Repeats it after that approval.
    private static async Task<int> RunAsync(AsynchronousCommandLineAction action, ParseResult parsed, CancellationToken cancel)
    {
        using var approvals = new CommandApprovals(parsed);
        if (approvals.AreChosen || parsed.GetValue<bool>("--wait"))
        {
            approvals.ClusterId = new KmsFiles(parsed.Layout()).Read()?.Cluster;
        }

        if (approvals.AreChosen && NeedsApprovals(parsed.Layout()))
        {
            await approvals.ProveRequesterAsync(cancel);
        }

        var exitCode = 1;
        async Task InvokeAsync(bool mayWait) => exitCode = await action.InvokeAsync(parsed, cancel);
        await approvals.RunProcedureAsync("to approve this", InvokeAsync, cancel);
        return exitCode;
    }

    private static bool NeedsApprovals(Layout layout)
    {
        var files = new EndpointFiles(layout);
        return files.Exist && RightsGain.NeedsApproval(files.Records.Read());
    }
}
