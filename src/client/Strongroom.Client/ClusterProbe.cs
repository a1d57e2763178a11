using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Client.Connections;

namespace Strongroom.Client;

/// <summary>
/// The identity of the cluster that answers at an address. Client configurations contain it, so that the client connects only to this
/// cluster.
/// </summary>
/// <param name="ClusterId">The cluster's id, "cluster-…".</param>
/// <param name="KeySha256">SHA-256 of the SubjectPublicKeyInfo in the server's certificate, as lower-case hex.</param>
public sealed record ClusterProbe(string ClusterId, string KeySha256)
{
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(10);

    /// <summary>Connects and asks for the cluster's id. Sends nothing else.</summary>
    /// <exception cref="HsmUnreachableException">No answer within 10 s.</exception>
    /// <exception cref="HsmNotTrustedException"><paramref name="trust"/> does not accept the certificate.</exception>
    public static Task<ClusterProbe> AskAsync(IPEndPoint hsm, ClusterTrust trust, CancellationToken cancel = default) =>
        AskAsync(hsm, trust, client: null, cancel);

    /// <summary>Like the other overload, but presents a client certificate, as clusters with mTLS require.</summary>
    public static async Task<ClusterProbe> AskAsync(IPEndPoint hsm, ClusterTrust trust, SslStreamCertificateContext? client, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(hsm);
        ArgumentNullException.ThrowIfNull(trust);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(Within);
        var stream = await SecureStream.OpenAsync(hsm, cluster: null, trust, client, cancel, deadline.Token).ConfigureAwait(false);
        var connection = new Connection(stream, hsm.ToString(), new SeenPosition());
        await using (connection.ConfigureAwait(false))
        {
            using var instance = new InstanceKeyPair();
            var hello = await connection.GreetAsync(id: 1, instance.PublicKey, "probe", Within, cancel).ConfigureAwait(false);
            return new ClusterProbe(hello.Cluster, ClusterTrust.KeySha256((X509Certificate2)stream.RemoteCertificate!));
        }
    }
}
