using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.Hsm.Membership;

namespace Strongroom.HsmHost.Membership;

/// <summary>
/// Sends one request to another HSM of the cluster. It connects like any client, and presents the cluster's own certificate. So it can also
/// connect if clients must present a certificate.
/// </summary>
internal static class PeerCall
{
    private static readonly TimeSpan ReachWithin = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(5);

    /// <param name="certificate">The cluster's certificate, by which this HSM recognises the other one.</param>
    /// <returns>Null if the HSM refuses or does not answer, or if another program answers at its address.</returns>
    public static async Task<TReply?> AskAsync<TRequest, TReply>(
        ClusterIdentity cluster,
        Member peer,
        ClusterCertificate certificate,
        TRequest request,
        CancellationToken cancel
    )
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : struct, IWireFields<TReply>
    {
        try
        {
            using var known = Pem.OneCertificate(certificate.Certificate, "the cluster's certificate");
            using var own = cluster.TlsCertificate();
            var options = new HsmClientOptions
            {
                ClusterId = cluster.Cluster.Value,
                Hsms = [new IPEndPoint(IPAddress.Parse(peer.Address), peer.Port)],
                Trust = new ClusterTrust(CustomerCa.Read(certificate.CustomerCa), ClusterTrust.KeySha256(known)).IgnoringDates(),
                ClientCertificate = SslStreamCertificateContext.Create(own, cluster.Intermediates(), offline: true),
                Application = "strongroom-hsm",
                ReachWithin = ReachWithin,
                AnswerWithin = AnswerWithin,
            };
            return await SingleCall.AskAsync<TRequest, TReply>(options, request, cancel);
        }
        catch (Exception e) when (e is HsmUnreachableException or HsmNotTrustedException or HsmRefusedException or IdentityException or CryptographicException)
        {
            return null;
        }
    }
}
