using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.Hsm.Membership;
using Strongroom.Store.Heads;

namespace Strongroom.HsmHost.Membership;

/// <summary>
/// Asks another HSM of the cluster for the newest head of the store that it has seen. It connects like any client, and presents the
/// cluster's own certificate. So it can also connect if clients must present a certificate.
/// </summary>
internal sealed class HeadQuestion(string hsm, HardwareIdentity identity, ClusterIdentity cluster)
{
    private static readonly TimeSpan ReachWithin = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(5);

    /// <summary>Asks the other HSM once.</summary>
    /// <param name="certificate">The cluster's certificate, by which this HSM recognises the other one.</param>
    /// <param name="head">The newest head that this HSM has seen. The other HSM stops if its store lacks it.</param>
    /// <returns>The answer. Null if the HSM does not answer, or if another program answers at its address.</returns>
    public async Task<SeenHead?> AskAsync(Member peer, ClusterCertificate certificate, HeadId head, CancellationToken cancel)
    {
        var nonce = new byte[SeenHead.NonceLength];
        RandomSource.Fill(nonce);
        var question = new SeenHead(cluster.Cluster.Value, hsm, peer.Hsm, nonce, head, LacksOther: false).Write(identity);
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
            var reply = await SingleCall.AskAsync<CompareHeadsRequest, CompareHeadsReply>(options, new(question), cancel);
            var answer = SeenHead.Read(reply.Head, cluster.Cluster.Value, hsm, from => from == peer.Hsm ? peer.IdentityKey : (ReadOnlyMemory<byte>?)null);
            return answer.Nonce.Span.SequenceEqual(nonce) ? answer : null;
        }
        catch (Exception e) when (e is HsmUnreachableException or HsmNotTrustedException or HsmRefusedException or IdentityException or CryptographicException)
        {
            return null;
        }
    }
}
