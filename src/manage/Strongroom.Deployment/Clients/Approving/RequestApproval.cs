using System.Net;
using Strongroom.Client;
using Strongroom.Deployment.Clients.Bundles;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clients.Approving;

/// <summary>An admin's side of a request.</summary>
public static class RequestApproval
{
    /// <summary>Whether the request's CSR has the key of the HSM that the request admits.</summary>
    /// <remarks>The identity CAs must not certify any other key.</remarks>
    public static bool HasMatchingCsr(WirePendingRequest request, string cluster)
    {
        try
        {
            var key = HsmAdmission.IdentityKeyOf(request.Question);
            var operations = request.Acts.Split('\n');
            bool AdmitsThisKey(string operation) => operation.Split(' ') is ["admit", var hsm, ..] && operation == OperationTexts.AdmitHsm(hsm, key, cluster);
            return operations.Any(AdmitsThisKey);
        }
        catch (Exception broken) when (broken is System.Security.Cryptography.CryptographicException or ArgumentException)
        {
            return false;
        }
    }

    /// <summary>If the request lets a machine join, adds its address, so that the admin's bundle knows it.</summary>
    public static Bundle WithJoiningMachine(Bundle bundle, WirePendingRequest request)
    {
        if (Machines.Joining.JoinRequest.FindAddress(request.Acts) is not { } address || bundle.Hsms.Length >= ClusterLimits.MaxHsms)
        {
            return bundle;
        }

        var hsm = new IPEndPoint(address, HsmAddress.Port).ToString();
        return bundle with { Hsms = [.. bundle.Hsms.Union([hsm])] };
    }

    public static Task RejectAsync(HsmClient client, string cluster, WirePendingRequest request, string admin, ApprovalKey key, CancellationToken cancel) =>
        client.CallAsync<RejectRequestRequest, RejectRequestReply>(
            new(request.Id, admin, key.Sign(OperationTexts.DigestOfRejection(cluster, request.Id))),
            cancel
        );

    /// <summary>Approves a request. Signs the text that the admin has seen, not the HSM's copy of it.</summary>
    /// <param name="answer">The certificates that the request asks for. Empty if this admin has no CA.</param>
    public static async Task<WirePendingRequest> ApproveAsync(
        HsmClient client,
        string cluster,
        WirePendingRequest request,
        string admin,
        ApprovalKey key,
        string answer,
        CancellationToken cancel
    )
    {
        var signature = key.Sign(OperationTexts.Digest(cluster, request.Id, (long)request.Expires, request.Acts));
        return (await client.CallAsync<ApproveRequestRequest, ApproveRequestReply>(new(request.Id, admin, signature, answer), cancel)).Request;
    }

    /// <summary>Checks an application, and issues the certificates that its request asks for.</summary>
    public static HsmCertificates Certify(
        Layout layout,
        DeployedCluster cluster,
        SentApplication application,
        CeremonyRoots roots,
        ReadOnlySpan<byte> passphrase
    )
    {
        new HsmAdmission(layout, cluster).Check(application);
        return HsmCertificates.Issue(roots, application.IdentityRequest, passphrase, DateTimeOffset.UtcNow);
    }
}
