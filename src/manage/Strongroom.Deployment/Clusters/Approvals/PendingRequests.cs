using Strongroom.Client;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clusters.Approvals;

/// <summary>Opens requests for the admins' approvals at this machine's HSMs. The same acts find the same request again, so commands can be repeated.</summary>
public sealed class PendingRequests(Layout layout, DeployedCluster cluster)
{
    /// <summary>What admins do about a request.</summary>
    public const string HowToApprove = "Each admin runs on their own computer: strongroom approve --key NAME.key";

    internal const string OpenAgain = "To open a new request, repeat the command.";

    private readonly ClusterControl _clusters = new(layout);

    /// <summary>Makes an HSM use the approvals of a request in place of passwords.</summary>
    public static WireAdminWord[] Credentials => [new("", default, null)];

    /// <summary>Says what a request waits for. Returns null if its acts are permitted.</summary>
    public static string? WaitOf(WirePendingRequest request) =>
        (request.Missing, request is { Question: not "", Answer: "" }) switch
        {
            (0, false) => null,
            var (missing, needsRoots) => $"request {request.Number} (code {ApprovalActs.Code(request.Acts)}) waits for "
                + (
                    missing == 0 ? "the admin who has the identity CAs"
                    : missing == 1 ? "1 admin"
                    : $"{missing} admins"
                )
                + (missing > 0 && needsRoots ? " and for the identity CAs" : ""),
        };

    public Task<WirePendingRequest?> FindAsync(string acts, CancellationToken cancel) => AskAsync(new(acts, "", (ulong)QuorumService.Cluster, false), cancel);

    /// <param name="question">A certificate signing request for the admin who has the roots; or empty.</param>
    public async Task<WirePendingRequest> OpenAsync(string acts, string question, QuorumService service, CancellationToken cancel) =>
        (await AskAsync(new(acts, question, (ulong)service, true), cancel))!.Value;

    /// <summary>Opens a request, and returns when admins have approved it.</summary>
    /// <param name="waits">False to refuse instead of waiting.</param>
    public async Task<WirePendingRequest> AwaitAsync(
        string acts,
        bool waits,
        IProgress<ProgressReport> progress,
        TimeProvider time,
        CancellationToken cancel,
        string question = ""
    )
    {
        var request = await OpenAsync(acts, question, QuorumService.Cluster, cancel);
        for (string? shown = null; WaitOf(request) is { } text; shown = text)
        {
            if (!waits)
            {
                throw Waiting(text);
            }

            if (text != shown)
            {
                progress.Line($"The {text}.{(shown is null ? $" {HowToApprove}" : "")}");
            }

            await Task.Delay(TimeSpan.FromSeconds(1), time, cancel);
            request = await FindAsync(acts, cancel) ?? throw new RefusalException($"Request {request.Number} was rejected, or has expired.", OpenAgain);
        }

        return request;
    }

    /// <param name="text">A result of <see cref="WaitOf"/>.</param>
    public static RefusalException Waiting(string text) => new($"The {text}.", $"{HowToApprove}\nThen repeat this command.");

    private async Task<WirePendingRequest?> AskAsync(OpenRequestRequest request, CancellationToken cancel)
    {
        await using var control = new ControlClient(_clusters.ControlSocket(await _clusters.ServingHsmAsync(cluster, except: null, cancel)));
        return await control.OpenRequestAsync(request, cancel);
    }
}
