using Strongroom.AdminCli.Clusters;
using Strongroom.Client;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Approvals;

/// <summary>Gets one request approved: by waiting for the admins, with their passwords, or with a token file.</summary>
internal sealed class RequestApprover(ParseResult parsed, DeployedCluster cluster, TypedCredentials credentials)
{
    private const string DefaultFile = "approval.token";

    private readonly PendingRequests _requests = new(parsed.Layout(), cluster);

    /// <summary>Returns the request for which a refused operation waits.</summary>
    public Task<WirePendingRequest> ReadAwaitedAsync(Exception refusal, CancellationToken cancel) => _requests.ReadAwaitedAsync(refusal, cancel);

    /// <summary>Shows a request, and returns the refusal of a command that does not wait for it.</summary>
    public Exception ShowAndRefuse(WirePendingRequest request)
    {
        ShowRequest(request);
        return PendingRequests.WaitingError(PendingRequests.DescribeWait(request) ?? $"request {request.Number} is approved now");
    }

    public async Task AwaitAsync(WirePendingRequest request, CancellationToken cancel)
    {
        ShowRequest(request);
        await _requests.AwaitAsync(request, new ScreenProgress { HasOnlyNotes = true }, TimeProvider.System, cancel);
    }

    public Task ApproveByPasswordsAsync(WirePendingRequest request, string purpose, string answer, CancellationToken cancel)
    {
        ShowRequest(request);
        return SendPasswordsAsync(request, credentials.Ask(purpose), answer, cancel);
    }

    public async Task SendPasswordsAsync(WirePendingRequest request, WireAdminWord[] admins, string answer, CancellationToken cancel)
    {
        await _requests.ApproveAsync(request, admins, answer, cancel);
        credentials.ForgetSignatures();
    }

    public async Task ApproveByFileAsync(WirePendingRequest request, string path, string answer, CancellationToken cancel)
    {
        var file = RequestFile.Of(cluster.Cluster, request);
        await File.WriteAllBytesAsync(path, file.Format(), cancel);
        Screen.Note($"{path} is for request {request.Number}, with the code {OperationTexts.Code(request.Acts)}.");
        await AwaitSignaturesAsync((int)request.Missing, path, async () =>
        {
            var signatures = file.ReadSignatures(QuorumTokenFile.Read(path), path);
            var updatedRequest = await _requests.AddSignaturesAsync(request, signatures, answer, cancel);
            if (PendingRequests.DescribeWait(updatedRequest) is { } stillWaiting)
            {
                throw new InvalidDataException($"The {stillWaiting}."); // makes AwaitSignaturesAsync ask again
            }
        });
    }

    /// <summary>Opens a request for <c>strongroom approve</c>, and returns the refusal that names it.</summary>
    public async Task<RefusalException> LeaveRequestAsync(int needed, QuorumService service, ApprovedChange change, CancellationToken cancel)
    {
        var byFile = CalledCommand.FormatToRepeat(parsed, CommandApprovals.TokenFile.Name, DefaultFile);
        try
        {
            if (PendingRequests.DescribeWait(await OpenAsync(service, change, cancel)) is { } text)
            {
                return new RefusalException(
                    $"{needed} admins must approve this: {text}.",
                    $"{PendingRequests.HowToApprove}\nThen repeat this command. To get a file for them to sign instead, run:\n{byFile}"
                );
            }
        }
        catch (Exception unable) when (unable is HsmRefusedException or HsmUnreachableException or RefusalException)
        {
            // No HSM of this machine can open a request, but a token file still works.
        }

        return new RefusalException($"{needed} admins must approve this. To get a file for them to sign, run:", byFile);
    }

    /// <summary>Opens an approval request for a change.</summary>
    public async Task<WirePendingRequest> OpenAsync(QuorumService service, ApprovedChange change, CancellationToken cancel)
    {
        var requester = AdminCredentialsInput.NamesOf(parsed)[0];
        return await _requests.OpenAsync(change.OperationTextOf(requester), question: "", service, cancel);
    }

    public static Task AwaitSignaturesAsync(int needed, string file, Func<Task> useSignatures)
    {
        var prompt = needed > 1 ? $"{needed} admins must approve this" : "An admin must approve this";
        return SignedFile.WaitForSignaturesAsync(prompt, file, signer: "NAME", "the approvals were complete", useSignatures);
    }

    /// <summary>Runs an operation whose request was approved. Explains the refusal if the approval is gone.</summary>
    public static async Task RunApprovedAsync(WirePendingRequest request, Func<Task> operation)
    {
        try
        {
            await operation();
        }
        catch (HsmRefusedException refused) when (refused.Reason is RefusalReason.ApprovalNeeded && !PendingRequests.IsWaiting(refused))
        {
            throw new RefusalException(
                $"Request {request.Number} no longer permits this change. Another command has used it, or an admin has rejected it.",
                "If the change is still needed, repeat the command.",
                refused
            );
        }
    }

    private void ShowRequest(WirePendingRequest request) => WaitingRequests.Describe(request, cluster.Cluster).ForEach(Screen.Note);
}
