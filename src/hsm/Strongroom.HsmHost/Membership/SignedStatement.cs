using System.Formats.Cbor;
using System.Text;

namespace Strongroom.HsmHost.Membership;

/// <summary>
/// A statement of an HSM about itself, signed with its hardware identity: <c>[content, signature]</c>. The signature includes the type of
/// the statement, so that it can't be used as a statement of another type.
/// </summary>
internal static class SignedStatement
{
    public static byte[] Write(HardwareIdentity identity, string kind, byte[] content)
    {
        var writer = new CborWriter(CborConformanceMode.Canonical);
        writer.WriteStartArray(2);
        writer.WriteByteString(content);
        writer.WriteByteString(identity.AuditSigner.Sign(Signed(kind, content)));
        writer.WriteEndArray();
        return writer.Encode();
    }

    /// <exception cref="IdentityException">The bytes have another format.</exception>
    public static (byte[] Content, byte[] Signature) Read(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            var reader = new CborReader(bytes, CborConformanceMode.Canonical);
            return reader.ReadStartArray() == 2
                ? (reader.ReadByteString(), reader.ReadByteString())
                : throw new IdentityException("that is not a statement of an HSM");
        }
        catch (Exception broken) when (broken is CborContentException or InvalidOperationException)
        {
            throw new IdentityException($"that is not a statement of an HSM: {broken.Message}");
        }
    }

    /// <exception cref="IdentityException">The signature was not made with this key.</exception>
    public static void Require(ReadOnlySpan<byte> identityKey, string kind, byte[] content, byte[] signature)
    {
        if (!HardwareProof.IsSignedBy(identityKey, Signed(kind, content), signature))
        {
            throw new IdentityException($"the {kind}'s signature is not by the HSM that it names");
        }
    }

    private static byte[] Signed(string kind, byte[] content) => [.. Encoding.ASCII.GetBytes($"strongroom {kind} v1\0"), .. content];
}
