using Strongroom.Client;
using Strongroom.Deployment.Users;
using Strongroom.Pkcs11;

namespace Strongroom.AdminCli.Clusters;

/// <summary>
/// Operations that several admins must approve, because the cluster's quorum requires it. Their signatures are valid only in the login that requested them. So
/// the command stays logged in while it waits for the signatures.
/// </summary>
internal static class ApprovalPrompt
{
    private const string DefaultFile = "approval.token";

    public static Option<string?> File { get; } =
        new("--approval")
        {
            Description = "if several admins must approve: the token file to write for them. The command continues when they have signed it",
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
            throw new RefusalException(
                $"{needed} admins must approve this. To get a file for them to sign, run:",
                CalledCommand.Again(parsed, File.Name, DefaultFile)
            );
        }
    }
}
