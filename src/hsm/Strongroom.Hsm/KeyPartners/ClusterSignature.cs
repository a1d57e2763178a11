using System.Formats.Cbor;
using Strongroom.Hsm.KmsKeys;
using Strongroom.Store;

namespace Strongroom.Hsm.KeyPartners;

/// <summary>
/// Signs and reads messages between clusters about KMS keys. A message is the signature (64 bytes) followed by the content. The signing key
/// of a cluster never changes, and all its HSMs derive it.
/// </summary>
internal sealed class ClusterSignature(KeyTokenSecrets secrets)
{
    private const string Purpose = "key partner";

    /// <summary>The public key that identifies this cluster to its partners.</summary>
    public byte[] PublicKey()
    {
        using SecretBuffer seed = secrets.Derive(Purpose);
        byte[] key = new byte[Ed25519.KeySize];
        Ed25519.DerivePublicKey(seed.Span, key);
        return key;
    }

    /// <param name="kind">The type of the content. It prevents a message from being used for another purpose.</param>
    /// <param name="content">Not secret.</param>
    public byte[] Sign(string kind, byte[] content)
    {
        using SecretBuffer seed = secrets.Derive(Purpose);
        byte[] signed = new byte[Ed25519.SignatureSize + content.Length];
        Ed25519.Sign(seed.Span, BuildSignedBytes(kind, content), signed.AsSpan(0, Ed25519.SignatureSize));
        content.CopyTo(signed, Ed25519.SignatureSize);
        return signed;
    }

    /// <summary>Decodes the content of a message. Returns null if it is damaged or has another format.</summary>
    /// <param name="read">Reads the fields after the format. It must also verify the signature.</param>
    public static T? Decode<T>(ReadOnlyMemory<byte> signed, int fields, int format, Func<CborReader, T?> read)
        where T : class
    {
        try
        {
            return RecordCbor.Read("The message", ContentOf(signed), fields, format, read);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    public static bool IsSignedBy(ReadOnlyMemory<byte> publicKey, string kind, ReadOnlyMemory<byte> signed) =>
        signed.Length > Ed25519.SignatureSize
        && Ed25519.Verify(publicKey.Span, BuildSignedBytes(kind, ContentOf(signed).Span), signed.Span[..Ed25519.SignatureSize]);

    private static ReadOnlyMemory<byte> ContentOf(ReadOnlyMemory<byte> signed) =>
        signed.Length > Ed25519.SignatureSize ? signed[Ed25519.SignatureSize..] : default;

    private static byte[] BuildSignedBytes(string kind, ReadOnlySpan<byte> content) =>
        [.. System.Text.Encoding.ASCII.GetBytes($"strongroom {kind} v1\0"), .. content];
}
