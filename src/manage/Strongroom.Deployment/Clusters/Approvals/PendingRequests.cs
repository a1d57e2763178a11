using System.Net;
using Strongroom.Client;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clusters.Approvals;

/// <summary>Opens approval requests at this machine's HSMs. A repeated command finds the same request.</summary>
public sealed class PendingRequests(Layout layout, DeployedCluster cluster)
{
    /// <summary>What admins do about a request.</summary>
    public const string HowToApprove = "Each admin runs on their own computer: strongroom approve --key NAME.key";

    /// <summary>What to do after giving too few passwords.</summary>
    public const string HowToAddAdmins = $"{HowToApprove}\nThen repeat this command. Or repeat it now, with --as once for each admin.";

    internal const string OpenAgain = "To open a new request, repeat the command.";

    private const string RequestKey = "request";
    private static readonly TimeSpan RestartTimeout = TimeSpan.FromMinutes(1);
    private readonly ClusterControl _clusters = new(layout);

    /// <summary>Makes an HSM use the approvals of a request in place of passwords.</summary>
    public static WireAdminWord[] Credentials => [new(User: "", default, Signature: null)];

    /// <summary>The address at which admins reach the cluster, if their bundles have no working one.</summary>
    public IPAddress? NewAddress { get; init; }

    /// <summary>Says what a request waits for. Returns null if its operations are permitted.</summary>
    public static string? DescribeWait(WirePendingRequest request)
    {
        var needsRoots = request is { Question: not "", Answer: "" };
        var subject = $"request {request.Number} (code {OperationTexts.Code(request.Acts)}) waits for";
        if (request.Missing == 0)
        {
            return needsRoots ? $"{subject} the admin who has the identity CAs" : null;
        }

        var admins = Plural.Of(request.Missing, "admin");
        return needsRoots ? $"{subject} {admins} and for the identity CAs" : $"{subject} {admins}";
    }

    public Task<WirePendingRequest?> FindAsync(string operations, CancellationToken cancel) =>
        FindOrOpenAsync(new OpenRequestRequest(operations, Question: "", (ulong)QuorumService.Cluster, Create: false), cancel);

    /// <param name="question">A certificate signing request for the admin who has the roots; or empty.</param>
    public async Task<WirePendingRequest> OpenAsync(string operations, string question, QuorumService service, CancellationToken cancel) =>
        (await FindOrOpenAsync(new(operations, question, (ulong)service, Create: true), cancel))!.Value;

    /// <summary>Opens a request, and returns when admins have approved it.</summary>
    /// <param name="waits">False to refuse instead of waiting.</param>
    public async Task<WirePendingRequest> AwaitAsync(
        string operations,
        bool waits,
        IProgress<ProgressReport> progress,
        TimeProvider time,
        CancellationToken cancel,
        string question = ""
    )
    {
        var request = await OpenAsync(operations, question, QuorumService.Cluster, cancel);
        if (!waits && DescribeWait(request) is { } text)
        {
            throw WaitingError(text, request, NewAddress);
        }

        return await AwaitAsync(request, progress, time, cancel);
    }

    /// <summary>Returns when admins have approved an open request. An interruption leaves the request open.</summary>
    public async Task<WirePendingRequest> AwaitAsync(
        WirePendingRequest request,
        IProgress<ProgressReport> progress,
        TimeProvider time,
        CancellationToken cancel
    )
    {
        var poll = new PollTimer(TimeSpan.MaxValue, time) { Interval = TimeSpan.FromSeconds(1) };
        string? shown = null;
        while (DescribeWait(request) is { } text)
        {
            if (text != shown)
            {
                progress.Line(shown is null ? $"The {text}. {HowToApproveAt(NewAddress)}" : $"The {text}.");
                shown = text;
            }

            await poll.PauseAsync(cancel);
            request = await RereadWithRetryAsync(request, time, cancel)
                ?? throw new RefusalException($"Request {request.Number} was rejected or used, or has expired.", OpenAgain);
        }

        return request;
    }

    /// <summary>Turns a text from <see cref="DescribeWait"/> into a refusal that says how to approve.</summary>
    /// <param name="request">The request, if this machine can approve it.</param>
    public static RefusalException WaitingError(string text, WirePendingRequest? request = null, IPAddress? address = null) =>
        new($"The {text}.", $"{HowToApproveAt(address)}\nThen repeat this command.") { Data = { [RequestKey] = request } };

    /// <summary>Whether an HSM has refused an operation because its request lacks approvals.</summary>
    public static bool IsWaiting(HsmRefusedException refused) =>
        refused.Reason is (RefusalReason.ApprovalPending or RefusalReason.ApprovalNeeded) && HsmCauses.RequestCodeOf(refused.Cause) is not "";

    /// <summary>Returns the code of the approval request that a failed operation waits for, or null.</summary>
    public static string? FindAwaitedCode(Exception failure)
    {
        var cause = failure.GetBaseException();
        if (cause is HsmRefusedException refused && IsWaiting(refused))
        {
            return HsmCauses.RequestCodeOf(refused.Cause);
        }

        return cause.Data[RequestKey] is WirePendingRequest request ? OperationTexts.Code(request.Acts) : HsmCauses.FindRightsCode(failure.Message);
    }

    /// <summary>Returns the request whose code <see cref="FindAwaitedCode"/> has found.</summary>
    public async Task<WirePendingRequest> ReadAwaitedAsync(Exception failure, CancellationToken cancel)
    {
        if (failure.GetBaseException().Data[RequestKey] is WirePendingRequest attached)
        {
            return attached;
        }

        var code = FindAwaitedCode(failure);
        await using var client = await _clusters.ConnectAsync(cluster, cancel);
        var openRequests = (await client.CallAsync<ListRequestsRequest, ListRequestsReply>(new(), cancel)).Requests;
        var found = Array.FindAll(openRequests, request => OperationTexts.Code(request.Acts) == code);
        if (found.Length != 1)
        {
            throw new RefusalException($"{cluster.Cluster} has {found.Length} open requests with the code {code}.", OpenAgain);
        }

        return found[0];
    }

    /// <summary>Approves a request with the passwords of as many admins as it needs.</summary>
    /// <param name="answer">The certificates that the request asks for; or empty.</param>
    public async Task ApproveAsync(WirePendingRequest request, WireAdminWord[] credentials, string answer, CancellationToken cancel)
    {
        try
        {
            await using var control = await ConnectAsync(cancel);
            await control.ApproveWithPasswordsAsync(request.Id, credentials, answer, cancel);
        }
        catch (HsmRefusedException refused) when (refused.Reason is RefusalReason.TooFewAdmins && DescribeWait(request) is { } text)
        {
            throw new RefusalException($"The {text}.", HowToAddAdmins);
        }
    }

    /// <summary>Adds the signatures of a <see cref="RequestFile"/>, and returns the updated request.</summary>
    public async Task<WirePendingRequest> AddSignaturesAsync(
        WirePendingRequest request,
        (string Admin, byte[] Signature)[] signatures,
        string answer,
        CancellationToken cancel
    )
    {
        await using var client = await _clusters.ConnectAsync(cluster, cancel);
        foreach (var (admin, signature) in signatures)
        {
            request = (await client.CallAsync<ApproveRequestRequest, ApproveRequestReply>(new(request.Id, admin, signature, answer), cancel)).Request;
        }

        return request;
    }

    private static string HowToApproveAt(IPAddress? address) => address is null ? HowToApprove : $"{HowToApprove} --address {address}";

    // Retries failures for a minute, because an upgrade may restart this machine's HSM while a command waits.
    private async Task<WirePendingRequest?> RereadWithRetryAsync(WirePendingRequest request, TimeProvider time, CancellationToken cancel)
    {
        var poll = new PollTimer(RestartTimeout, time) { Interval = TimeSpan.FromSeconds(1) };
        while (true)
        {
            try
            {
                return await RereadAsync(request, cancel);
            }
            catch (Exception failure) when (failure is (HsmUnreachableException or HsmRefusedException or RefusalException) && !poll.IsOver)
            {
                await poll.PauseAsync(cancel);
            }
        }
    }

    // Tries each service, because an HSM finds a request by operations and service, but does not report the service.
    private async Task<WirePendingRequest?> RereadAsync(WirePendingRequest request, CancellationToken cancel)
    {
        foreach (var service in (QuorumService[])[QuorumService.Cluster, QuorumService.User, QuorumService.Quorum])
        {
            var found = await FindOrOpenAsync(new(request.Acts, Question: "", (ulong)service, Create: false), cancel);
            if (found?.Id == request.Id)
            {
                return found;
            }
        }

        return null;
    }

    private async Task<WirePendingRequest?> FindOrOpenAsync(OpenRequestRequest request, CancellationToken cancel)
    {
        await using var control = await ConnectAsync(cancel);
        return await control.OpenRequestAsync(request, cancel);
    }

    private async Task<ControlClient> ConnectAsync(CancellationToken cancel) =>
        new(_clusters.ControlSocket(await _clusters.ServingHsmAsync(cluster, except: null, cancel)));
}
