using System.Security.Cryptography;
using Strongroom.Hsm.Membership;
using Strongroom.Store.Heads;

namespace Strongroom.HsmHost.Membership;

/// <summary>Asks another HSM of the cluster for the newest head of the store that it has seen.</summary>
internal sealed class HeadQuestion(string hsm, HardwareIdentity identity, ClusterIdentity cluster)
{
    /// <param name="certificate">The cluster's certificate, by which this HSM recognises the other one.</param>
    /// <param name="head">The newest head that this HSM has seen. The other HSM stops if its store lacks it.</param>
    /// <returns>The answer. Null if the HSM does not answer, or if another program answers at its address.</returns>
    public async Task<SeenHead?> AskAsync(Member peer, ClusterCertificate certificate, HeadId head, CancellationToken cancel)
    {
        var nonce = new byte[SeenHead.NonceLength];
        RandomSource.Fill(nonce);
        var question = new SeenHead(cluster.Cluster.Value, hsm, peer.Hsm, nonce, head, LacksOther: false).Write(identity);
        if (await PeerCall.AskAsync<CompareHeadsRequest, CompareHeadsReply>(cluster, peer, certificate, new(question), cancel) is not { } reply)
        {
            return null;
        }

        try
        {
            ReadOnlyMemory<byte>? KeyOfPeerOnly(string sender) => sender == peer.Hsm ? peer.IdentityKey : (ReadOnlyMemory<byte>?)null;
            var answer = SeenHead.Read(reply.Head, cluster.Cluster.Value, hsm, KeyOfPeerOnly);
            return answer.Nonce.Span.SequenceEqual(nonce) ? answer : null;
        }
        catch (Exception e) when (e is IdentityException or CryptographicException)
        {
            return null;
        }
    }
}
