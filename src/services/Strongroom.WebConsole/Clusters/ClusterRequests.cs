using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Files;
using Strongroom.Wire;

namespace Strongroom.WebConsole.Clusters;

/// <summary>The requests that commands have opened in the cluster. The HSM checks and stores each approval, so every machine's console shows the same.</summary>
internal static class ClusterRequests
{
    private const string Prefix = "request-";

    /// <summary>Whether the URL names a request stored in the cluster, not a change waiting in the console.</summary>
    public static bool IsNamedByUrl(Visit visit) => visit["item"].StartsWith(Prefix, StringComparison.Ordinal);

    public static async Task<Html[]> ShowAsync(Visit visit, ShownCluster cluster, ClusterLogin login) =>
        [.. (await ListAsync(visit, login)).Select(request => Show(cluster, login, request))];

    public static async Task<Reply> DownloadAsync(Visit visit)
    {
        var (cluster, _, request) = await FindAsync(visit);
        return new Download("request.token", "application/json", RequestFile.Of(cluster.Id, request).Format());
    }

    public static async Task<Reply> ApproveAsync(Visit visit)
    {
        var (cluster, login, request) = await FindAsync(visit);
        var file = ClusterLoginForm.ParseUploadedToken(visit);
        if (RequestFile.Find(file, "The file") != RequestFile.Of(cluster.Id, request))
        {
            throw new RefusedException("This token file belongs to another request. Download the file of this request, and sign it.");
        }

        var approval = new ApproveRequestRequest(request.Id, login.User, ApprovalsTab.SignatureOf(file, login), Answer: "");
        var reply = await login.Client.CallAsync<ApproveRequestRequest, ApproveRequestReply>(approval, visit.Cancel);
        var wait = PendingRequests.DescribeWait(reply.Request); // null if the request no longer waits
        visit.EventDetails["State"] = wait is null ? "approved" : "waiting";
        return new Done(cluster.Address("approvals"), wait is null ? $"Request {request.Number} is approved." : $"Your approval was added. The {wait}.");
    }

    private static async Task<WirePendingRequest[]> ListAsync(Visit visit, ClusterLogin login)
    {
        if (login.Role != Role.Admin)
        {
            return [];
        }

        var reply = await login.Client.CallAsync<ListRequestsRequest, ListRequestsReply>(new(), visit.Cancel);
        return Array.FindAll(reply.Requests, request => PendingRequests.DescribeWait(request) is not null);
    }

    private static async Task<(ShownCluster Cluster, ClusterLogin Login, WirePendingRequest Request)> FindAsync(Visit visit)
    {
        var (cluster, login) = await ClusterLogin.RequireAsync(visit);
        var requests = await ListAsync(visit, login);
        if (Array.FindAll(requests, item => Prefix + item.Id == visit["item"]) is not [var request])
        {
            throw new RefusedException("This request no longer waits. It has all its approvals, or it has expired.");
        }

        visit.EventDetails["Change"] = $"request {request.Number}";
        return (cluster, login, request);
    }

    private static Html Show(ShownCluster cluster, ClusterLogin login, WirePendingRequest request) =>
        Card(
            $"Request {request.Number}",
            Join(
                Table(["It permits"], request.Acts.Split('\n').Select(operation => new Html?[] { ApprovalText.DescribeOperation(operation) }), empty: ""),
                Facts(
                    ("Code", OperationTexts.Code(request.Acts)),
                    ("Approvals", Below($"{(long)request.Missing} missing", request.Approvers)),
                    ("Expires", Time(DateTimeOffset.FromUnixTimeSeconds((long)request.Expires)))
                ),
                When(
                    request is { Question: not "", Answer: "" },
                    Hint("It also needs the identity CAs. The admin who has them approves with strongroom approve --ceremony FOLDER.")
                ),
                Hint("Ask the requester for the code. If it is the same, download the token file, sign it on your machine, and upload it."),
                ApprovalsTab.SigningForm(cluster, login, Prefix + request.Id, "request.token")
            )
        );
}
