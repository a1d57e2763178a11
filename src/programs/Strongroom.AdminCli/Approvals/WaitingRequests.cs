using System.Security.Cryptography;
using Strongroom.AdminCli.Apps;
using Strongroom.AdminCli.Ceremony;
using Strongroom.Client;
using Strongroom.Deployment.Clients.Approving;
using Strongroom.Deployment.Clients.Bundles;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Approvals;

/// <summary><c>strongroom approve</c> without a file: shows the requests that wait in the cluster, and approves those that the admin confirms.</summary>
/// <param name="openKey">Called at most once, after the first confirmation.</param>
internal sealed class WaitingRequests(ParseResult parsed, string admin, Func<ApprovalKey> openKey) : IDisposable
{
    private static readonly Option<string[]> Code = new("--request")
    {
        Description = "approve the request with this code, which the requester sees, without asking; can be repeated",
        HelpName = "CODE",
    };
    private static readonly Option<string[]> Reject = new("--reject")
    {
        Description = "reject the request with this code, unless it was used; can be repeated",
        HelpName = "CODE",
    };
    private static readonly Option<string?> BundleFile = new("--bundle")
    {
        Description = $"names the cluster (default: {Bundle.AdminsFileName} beside the key, or else this machine's deployment)",
        HelpName = "FILE",
    };

    private readonly List<WirePendingRequest> _approved = [];
    private ApprovalKey? _key;
    private byte[]? _passphrase;

    public static Option[] Options => [Code, Reject, BundleFile, .. BundleOptions.All, .. RootsOption.All, RootsOption.CustomerCa];

    public async Task<int> RunAsync(string keyFile, CancellationToken cancel)
    {
        var bundleBesideKey = Path.Combine(Path.GetDirectoryName(Path.GetFullPath(keyFile))!, Bundle.AdminsFileName);
        var file = parsed.GetValue(BundleFile) ?? (File.Exists(bundleBesideKey) ? bundleBesideKey : null);
        if (file is not null)
        {
            var bundle = Bundle.Read(file);
            var connection = BundleOptions.ReadConnection(parsed);
            var updated = BundleOptions.ReadNewer(parsed) is { } newer ? bundle.UpdateFrom(newer) : bundle;
            var isSuccess = false;
            async Task AskInClusterAsync(HsmClient client) => isSuccess = await ReviewRequestsAsync(client, bundle.Cluster, cancel);
            var currentBundle = await connection.UseAsync(updated, AskInClusterAsync, cancel);
            var withApprovedMachines = _approved.Aggregate(currentBundle, RequestApproval.WithJoiningMachine);
            BundleOptions.Update(parsed, file, bundle, withApprovedMachines);
            return isSuccess ? 0 : 1;
        }

        var layout = new Layout(CommandLineOptions.FindDirectory(mayBeInstalled: true));
        if (!File.Exists(layout.DeploymentFile) || BundleOptions.AreGiven(parsed))
        {
            throw new RefusalException(
                $"There is no {bundleBesideKey}, which names the cluster.",
                "Copy it from the folder in which `strongroom init` has created the admins' keys. Or name any bundle of the cluster with --bundle."
            );
        }

        var clusters = new ClusterControl(layout);
        var onlyCluster = clusters.Find(id: null);
        await using var localClient = await clusters.ConnectAsync(onlyCluster, cancel);
        return await ReviewRequestsAsync(localClient, onlyCluster.Cluster, cancel) ? 0 : 1;
    }

    public void Dispose()
    {
        _key?.Dispose();
        CryptographicOperations.ZeroMemory(_passphrase);
    }

    // Returns false if the admin has declined all requests.
    private async Task<bool> ReviewRequestsAsync(HsmClient client, string cluster, CancellationToken cancel)
    {
        var codes = parsed.GetValue(Code) ?? [];
        var codesToReject = parsed.GetValue(Reject) ?? [];
        var roots = RootsOption.FindNamed(parsed);
        if (roots is null && RootsOption.FindCustomerCa(parsed) is not null)
        {
            throw new RefusalException("--ca-folder also needs --ceremony, because one admin signs all certificates of a request.");
        }

        if (codesToReject is not [] && (codes is not [] || roots is not null))
        {
            throw new RefusalException($"{Reject.Name} can't be combined with {(codes is [] ? "--ceremony" : Code.Name)}. Run two commands.");
        }

        var waiting = (await client.CallAsync<ListRequestsRequest, ListRequestsReply>(new(), cancel)).Requests;
        var openCodes = waiting.Select(request => OperationTexts.Code(request.Acts));
        if (codes.Concat(codesToReject).Except(openCodes).FirstOrDefault() is { } unknown)
        {
            throw new RefusalException(
                $"{cluster} has no open request with the code {unknown}. Nothing was changed.",
                "It may have been used or rejected, or it may have expired. If the requester sees it, check the machines' clocks with `strongroom status`."
            );
        }

        if (codesToReject is not [])
        {
            var toReject = waiting.Where(request => codesToReject.Contains(OperationTexts.Code(request.Acts)));
            await RejectAsync(client, cluster, toReject, cancel);
            return true;
        }

        var toApprove = codes is []
            ? Array.FindAll(waiting, request => WaitsForThisAdmin(request, canCertify: roots is not null))
            : Array.FindAll(waiting, request => codes.Contains(OperationTexts.Code(request.Acts)));
        foreach (var request in waiting.Where(request => codes is [] && PendingRequests.DescribeWait(request) is null))
        {
            Screen.Line($"Request {request.Number} (code {OperationTexts.Code(request.Acts)}) is approved, and not used yet.");
        }

        if (toApprove is [])
        {
            Screen.Line($"No request waits for {admin} in {cluster}.");
            return true;
        }

        return await AskAndApproveAsync(client, cluster, toApprove, roots, cancel);
    }

    // Returns false if the admin has declined all requests.
    private async Task<bool> AskAndApproveAsync(HsmClient client, string cluster, WirePendingRequest[] requests, string? roots, CancellationToken cancel)
    {
        var isApprovedByCode = parsed.GetValue(Code) is [_, ..];
        foreach (var request in requests)
        {
            Show(request, cluster);
            const string Prompt = "Does the requester see the same code, and do you approve?";
            if (isApprovedByCode || (!Console.IsInputRedirected && Question.Confirm(Prompt, noTerminal: "")))
            {
                await ApproveAsync(client, cluster, request, roots, cancel);
                _approved.Add(request);
            }
        }

        if (_approved.Count > 0)
        {
            return true;
        }

        if (Console.IsInputRedirected)
        {
            throw new RefusalException("Nothing was approved: there is no terminal to ask on.", "Name the request with --request.");
        }

        return false;
    }

    // A request can have a CSR in Question. It then needs certificates in Answer, even from an admin who has approved.
    internal bool WaitsForThisAdmin(WirePendingRequest request, bool canCertify)
    {
        var lacksCertificates = request is { Question: not "", Answer: "" };
        var hasApproved = request.Approvers.Split(", ").Contains(admin);
        return hasApproved ? (lacksCertificates && canCertify) : (lacksCertificates || request.Missing > 0);
    }

    private async Task RejectAsync(HsmClient client, string cluster, IEnumerable<WirePendingRequest> requests, CancellationToken cancel)
    {
        List<string> rejectedActs = [];
        foreach (var request in requests)
        {
            // The HSM ends all parts of a long operation together.
            if (!rejectedActs.Exists(operations => OperationTexts.ArePartsOfOneOperation(operations, request.Acts)))
            {
                rejectedActs.Add(request.Acts);
                Show(request, cluster);
                await RequestApproval.RejectAsync(client, cluster, request, admin, _key ??= openKey(), cancel);
                Screen.Done($"{admin} has rejected request {request.Number}");
            }
        }
    }

    /// <summary>Returns the lines that admins read before they approve a request.</summary>
    public static List<string> Describe(WirePendingRequest request, string cluster)
    {
        var approvedBy = request.Approvers is "" ? "" : $", approved by {Printable.Text(request.Approvers)}";
        var heading = $"Request {request.Number} in {cluster}, code {OperationTexts.Code(request.Acts)}{approvedBy}:";
        return [heading, .. request.Acts.Split('\n').Select(operation => $"  {ApprovalText.DescribeOperation(operation)}")];
    }

    private static void Show(WirePendingRequest request, string cluster) => Describe(request, cluster).ForEach(Screen.Line);

    private async Task ApproveAsync(HsmClient client, string cluster, WirePendingRequest request, string? roots, CancellationToken cancel)
    {
        _key ??= openKey();
        var hasCsr = request.Question is not "";
        var (answer, note) = hasCsr && roots is not null ? await CertifyAsync(client, request, cluster, roots, cancel) : ("", "");
        var updatedRequest = await RequestApproval.ApproveAsync(client, cluster, request, admin, _key, answer, cancel);
        Screen.Done($"{admin} has approved request {request.Number}{note}");
        if (PendingRequests.DescribeWait(updatedRequest) is { } text)
        {
            var lacksCertificates = updatedRequest is { Question: not "", Answer: "" };
            Screen.Line($"The {text}.{(lacksCertificates ? HowToCertify(request) : "")}");
        }
    }

    private static string HowToCertify(WirePendingRequest request)
    {
        var caOption = RenewalRequest.Find(request) is { WithCluster: true } ? " and --ca-folder FOLDER" : "";
        return $" The admin who has the identity CAs adds --ceremony FOLDER{caOption}.";
    }

    // Issues the certificates that a request asks for. Also returns a note to append to the success message.
    private async Task<(string Answer, string Note)> CertifyAsync(
        HsmClient client,
        WirePendingRequest request,
        string cluster,
        string roots,
        CancellationToken cancel
    )
    {
        IdentityCaId.Require(roots, IdentityQuestion.FindIdentityCa(request.Question));
        _passphrase ??= RootsOption.ReadPassphrase(parsed, roots);
        if (RenewalRequest.Find(request) is { } renewal)
        {
            var key = (await client.CallAsync<GetClusterTrustRequest, GetClusterTrustReply>(new(), cancel)).Key;
            var ca = RootsOption.FindCustomerCa(parsed);
            var renewed = renewal.Answer(request.Question, key, new(roots), ca, _passphrase, DateTimeOffset.UtcNow);
            return (renewed, ", and the CAs have signed the new certificates");
        }

        if (!RequestApproval.HasMatchingCsr(request, cluster))
        {
            throw new RefusalException($"Request {request.Number} asks the identity CAs to certify another HSM than it names. It was not approved.");
        }

        var identityCas = new CeremonyRoots(roots);
        var issued = HsmCertificates.Issue(identityCas, request.Question, _passphrase, DateTimeOffset.UtcNow);
        return (issued.Text, ", and the identity CAs have certified its HSM");
    }
}
