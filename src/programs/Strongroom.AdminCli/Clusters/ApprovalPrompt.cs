using Strongroom.Client;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Clusters;

/// <summary>
/// Operations that several admins must approve, because the cluster's quorum requires it. The command opens a request, and succeeds when it is repeated after
/// the approvals. Signatures of a token file are valid only in the login that has written it, so with a file the command stays logged in and waits.
/// </summary>
internal static class ApprovalPrompt
{
    private const string DefaultFile = "approval.token";

    public static Option<string?> File { get; } =
        new("--approval")
        {
            Description =
                "instead of a request in the cluster: the token file to write for the approving admins. The command continues when they have signed it",
            HelpName = "FILE",
        };

    /// <summary>Executes an operation. If it needs approvals, the admins are asked for them first.</summary>
    /// <param name="approvals">The approvals for the operation's service, in the login that executes the operation.</param>
    /// <param name="change">What the admins approve.</param>
    /// <param name="operation">Executes the operation.</param>
    public static async Task RunAsync(ParseResult parsed, AdminApprovals approvals, ApprovedChange change, Func<Task> operation, CancellationToken cancel)
    {
        var needed = await approvals.CountAsync(cancel);
        var file = parsed.GetValue(File);
        if (file is not null && needed > 1)
        {
            await approvals.RequestAsync(file, change, cancel);
            await SignedFile.AwaitAsync($"{needed} admins must approve this", file, "NAME", "the approvals were complete", () =>
                approvals.ShowAsync(file, cancel)
            );
        }

        try
        {
            await operation();
        }
        catch (HsmRefusedException refused) when (refused.Rv == Ckr.FunctionRejected && file is null && needed > 1)
        {
            var byFile = CalledCommand.Again(parsed, File.Name, DefaultFile);
            throw await OpenRequestAsync(parsed, approvals.Service, change, cancel) is { } text
                ? new RefusalException(
                    $"{needed} admins must approve this: {text}.",
                    $"{PendingRequests.HowToApprove}\nThen repeat this command. To get a file for them to sign instead, run:\n{byFile}"
                )
                : new RefusalException($"{needed} admins must approve this. To get a file for them to sign, run:", byFile);
        }
    }

    // Returns what the request waits for. Returns null if no HSM of this machine can open one.
    private static async Task<string?> OpenRequestAsync(ParseResult parsed, QuorumService service, ApprovedChange change, CancellationToken cancel)
    {
        try
        {
            var clusters = new ClusterControl(parsed.Layout());
            var cluster = clusters.Find(parsed.GetValue(ClusterCommand.Cluster));
            var act = ApprovalActs.Operation(
                Actor.NameOf(parsed),
                change.Operation.ToString(),
                (int)(change.Role ?? 0),
                change.Role is null ? change.Target : change.Target.ToLowerInvariant()
            );
            return PendingRequests.WaitOf(await new PendingRequests(parsed.Layout(), cluster).OpenAsync(act, "", service, cancel));
        }
        catch (Exception unable) when (unable is HsmRefusedException or HsmUnreachableException or RefusalException)
        {
            return null;
        }
    }
}
