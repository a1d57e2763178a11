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
        writer.WriteByteString(identity.AuditSigner.Sign(BuildSignedBytes(kind, content)));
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

    /// <summary>Reads a statement whose content is an array that begins with its format.</summary>
    /// <param name="readAndVerify">Gets the reader after the format, the content and the signature. It must call <see cref="RequireSignature"/>.</param>
    /// <exception cref="IdentityException">The statement has another format, or is damaged.</exception>
    public static T Read<T>(ReadOnlyMemory<byte> bytes, string kind, int fields, int format, Func<CborReader, byte[], byte[], T> readAndVerify)
    {
        var (content, signature) = Read(bytes);
        try
        {
            var reader = new CborReader(content, CborConformanceMode.Canonical);
            return reader.ReadStartArray() == fields && reader.ReadInt32() == format
                ? readAndVerify(reader, content, signature)
                : throw new IdentityException($"the {kind} has the format of another version");
        }
        catch (Exception broken) when (broken is CborContentException or InvalidOperationException or OverflowException)
        {
            throw new IdentityException($"the {kind} can't be read: {broken.Message}");
        }
    }

    /// <exception cref="IdentityException">The signature was not made with this key.</exception>
    public static void RequireSignature(ReadOnlySpan<byte> identityKey, string kind, byte[] content, byte[] signature)
    {
        if (!HardwareProof.IsSignedBy(identityKey, BuildSignedBytes(kind, content), signature))
        {
            throw new IdentityException($"the {kind}'s signature is not by the HSM that it names");
        }
    }

    private static byte[] BuildSignedBytes(string kind, byte[] content) => [.. Encoding.ASCII.GetBytes($"strongroom {kind} v1\0"), .. content];
}
