using System.Formats.Cbor;
using Strongroom.Store.Heads;

namespace Strongroom.HsmHost.Membership;

/// <summary>
/// The newest head of the store that an HSM has seen, in a message to another HSM: <c>[1, cluster, from, to, nonce, epoch, sequence, head's
/// hash, whether it lacks the asking HSM's head]</c>, and then the head's term. It is signed with the HSM's hardware identity.
/// </summary>
/// <param name="Cluster">The cluster's id, cluster-….</param>
/// <param name="From">The id of the HSM that sends the message.</param>
/// <param name="To">The id of the HSM that receives the message.</param>
/// <param name="Nonce">A random value from the question, which the answer repeats.</param>
/// <param name="Head">The default value if the HSM has not seen a commit yet.</param>
/// <param name="LacksOther">Only in an answer: whether the answering HSM's store does not contain the head in the question.</param>
internal sealed record SeenHead(string Cluster, string From, string To, ReadOnlyMemory<byte> Nonce, HeadId Head, bool LacksOther)
{
    public const int NonceLength = 16;

    private const string Kind = "head";
    private const int Format = 1;
    private const int Fields = 9;

    public byte[] Write(HardwareIdentity identity)
    {
        var hash = new byte[HeadHash.Length];
        Head.Hash.Write(hash);
        var writer = new CborWriter(CborConformanceMode.Canonical);
        writer.WriteStartArray(Fields);
        writer.WriteInt32(Format);
        writer.WriteTextString(Cluster);
        writer.WriteTextString(From);
        writer.WriteTextString(To);
        writer.WriteByteString(Nonce.Span);
        writer.WriteUInt64(Head.Position.Epoch);
        writer.WriteUInt64(Head.Position.Sequence);
        writer.WriteByteString(hash);
        writer.WriteBoolean(LacksOther);
        writer.WriteEndArray();
        return SignedStatement.Write(identity, Kind, Head.AppendTermTo(writer.Encode()));
    }

    /// <summary>Reads a message, and checks that a member sent it to this HSM.</summary>
    /// <param name="bytes">The result of <see cref="Write"/>.</param>
    /// <param name="cluster">The id of this HSM's cluster.</param>
    /// <param name="to">The id of this HSM.</param>
    /// <param name="keyOf">Returns the identity key of a member, or null if there is no such member.</param>
    /// <exception cref="IdentityException">The message does not come from a member of the cluster, or is not for this HSM.</exception>
    public static SeenHead Read(ReadOnlyMemory<byte> bytes, string cluster, string to, Func<string, ReadOnlyMemory<byte>?> keyOf)
    {
        var (content, signature) = SignedStatement.Read(bytes);
        try
        {
            var reader = new CborReader(content, CborConformanceMode.Canonical);
            if (reader.ReadStartArray() != Fields || reader.ReadInt32() != Format)
            {
                throw new IdentityException("the head has the format of another version");
            }

            var head = new SeenHead(
                reader.ReadTextString(),
                reader.ReadTextString(),
                reader.ReadTextString(),
                reader.ReadByteString(),
                new HeadId(new(reader.ReadUInt64(), reader.ReadUInt64()), ReadHash(reader.ReadByteString())),
                reader.ReadBoolean()
            );
            head = head with { Head = head.Head with { Term = HeadId.ReadTerm(content.AsSpan(^reader.BytesRemaining)) } };
            SignedStatement.Require(
                (keyOf(head.From) ?? throw new IdentityException($"{head.From} is not an HSM of {cluster}")).Span,
                Kind,
                content,
                signature
            );
            return head.Cluster == cluster && head.To == to ? head : throw new IdentityException($"the head is meant for {head.To} in {head.Cluster}");
        }
        catch (Exception broken) when (broken is CborContentException or InvalidOperationException or OverflowException)
        {
            throw new IdentityException($"the head can't be read: {broken.Message}");
        }
    }

    private static HeadHash ReadHash(byte[] bytes) =>
        bytes.Length == HeadHash.Length ? HeadHash.Read(bytes) : throw new IdentityException("the head's hash has the wrong length");
}
