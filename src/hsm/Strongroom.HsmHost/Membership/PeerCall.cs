using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using Strongroom.Hsm.Membership;

namespace Strongroom.HsmHost.Membership;

/// <summary>
/// Sends one request to another HSM of the cluster. It connects like any client, and presents the cluster's own certificate. So it can also
/// connect if clients must present a certificate.
/// </summary>
internal static class PeerCall
{
    /// <param name="certificate">The cluster's certificate, by which this HSM recognises the other one.</param>
    /// <returns>Null if the HSM refuses or does not answer, or if another program answers at its address.</returns>
    public static Task<TReply?> AskAsync<TRequest, TReply>(
        ClusterIdentity cluster,
        Member peer,
        ClusterCertificate certificate,
        TRequest request,
        CancellationToken cancel
    )
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : struct, IWireFields<TReply> =>
        CallAsync(cluster, certificate, client => client.AskAsync<TRequest, TReply>(new DnsEndPoint(peer.Address, peer.Port), request, cancel));

    /// <inheritdoc cref="PeerClient.IsTooOldAsync"/>
    public static Task<bool> IsTooOldAsync(ClusterIdentity cluster, Member peer, ClusterCertificate certificate, CancellationToken cancel) =>
        CallAsync(cluster, certificate, client => client.IsTooOldAsync(new DnsEndPoint(peer.Address, peer.Port), cancel));

    private static async Task<T?> CallAsync<T>(ClusterIdentity cluster, ClusterCertificate certificate, Func<PeerClient, Task<T>> call)
    {
        try
        {
            using var clusterCertificate = Pem.OneCertificate(certificate.Certificate, "the cluster's certificate");
            using var ownCertificate = cluster.LoadTlsCertificate();
            var ownChain = SslStreamCertificateContext.Create(ownCertificate, cluster.ReadIntermediates(), offline: true);
            var client = new PeerClient(cluster.Cluster.Value, clusterCertificate.PublicKey.ExportSubjectPublicKeyInfo(), ownChain);
            return await call(client);
        }
        catch (Exception e) when (e is IdentityException or CryptographicException or CryptoException)
        {
            return default;
        }
    }
}
