using Strongroom.Store;
using Strongroom.Store.Heads;

namespace Strongroom.HsmHost.Membership;

/// <summary>
/// The newest head of the store that an HSM has seen, in a message to another HSM: <c>[1, cluster, from, to, nonce, epoch, sequence, head's
/// hash, whether it lacks the asking HSM's head]</c>, and then the head's term. It is signed with the HSM's hardware identity.
/// </summary>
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
        var content = RecordCbor.Write(Fields, Format, writer =>
        {
            writer.WriteTextString(Cluster);
            writer.WriteTextString(From);
            writer.WriteTextString(To);
            writer.WriteByteString(Nonce.Span);
            Head.Write(writer);
            writer.WriteBoolean(LacksOther);
        });
        return SignedStatement.Write(identity, Kind, Head.AppendTermTo(content));
    }

    /// <summary>Reads a message, and checks that a member sent it to this HSM.</summary>
    /// <param name="keyOf">Returns the identity key of a member, or null if there is no such member.</param>
    /// <exception cref="IdentityException">The message does not come from a member of the cluster, or is not for this HSM.</exception>
    public static SeenHead Read(ReadOnlyMemory<byte> bytes, string cluster, string to, Func<string, ReadOnlyMemory<byte>?> keyOf) =>
        SignedStatement.Read(bytes, Kind, Fields, Format, (reader, content, signature) =>
        {
            var message = new SeenHead(
                Cluster: reader.ReadTextString(),
                From: reader.ReadTextString(),
                To: reader.ReadTextString(),
                Nonce: reader.ReadByteString(),
                Head: new HeadId(new(Epoch: reader.ReadUInt64(), Sequence: reader.ReadUInt64()), ReadHash(reader.ReadByteString())),
                LacksOther: reader.ReadBoolean()
            );
            var afterArray = content.AsSpan(^reader.BytesRemaining);
            message = message with { Head = message.Head with { Term = HeadId.ReadTerm(afterArray) } };
            var senderKey = keyOf(message.From) ?? throw new IdentityException($"{message.From} is not an HSM of {cluster}");
            SignedStatement.RequireSignature(senderKey.Span, Kind, content, signature);
            return message.Cluster == cluster && message.To == to
                ? message
                : throw new IdentityException($"the head is meant for {message.To} in {message.Cluster}");
        });

    private static HeadHash ReadHash(byte[] bytes) =>
        bytes.Length == HeadHash.Length ? HeadHash.Read(bytes) : throw new IdentityException("the head's hash has the wrong length");
}
