using System.Security.Cryptography;
using System.Text;

namespace Strongroom.Hsm.Membership;

/// <summary>
/// Encrypts secrets for one HSM, with one-pass Diffie-Hellman on P-384 (SP 800-56A 6.2.2.2). Each envelope has its own new key pair. The
/// shared secret of this pair and the HSM's wrapping key is the input of HKDF-SHA-256, which derives an AES-256-GCM key.
/// Format: version 1, the envelope's public point (97 bytes), nonce, ciphertext, tag.
/// </summary>
public static class KeyEnvelope
{
    private const byte FormatVersion = 1;
    private static readonly int HeaderSize = 1 + EcCurve.P384.PointSize + Aead.NonceSize;

    /// <summary>Encrypts a secret for the owner of a wrapping key.</summary>
    /// <param name="wrappingKey">the public point of the wrapping key</param>
    /// <param name="purpose">authenticated; decryption needs the same value</param>
    /// <exception cref="CryptographicException">the point is not on the curve</exception>
    public static byte[] Seal(ReadOnlySpan<byte> wrappingKey, string purpose, ReadOnlySpan<byte> secret)
    {
        if (!EvpKey.TryOpenEcPublic(EcCurve.P384, wrappingKey, out EvpKey? receiverKey))
        {
            throw new CryptographicException("the wrapping key is not a point on P-384");
        }

        using (receiverKey)
        {
            using EvpKey ephemeralKey = EvpKey.GenerateEc(EcCurve.P384);
            byte[] envelope = new byte[HeaderSize + secret.Length + Aead.TagSize];
            envelope[0] = FormatVersion;
            ephemeralKey.ReadPoint().CopyTo(envelope, 1);
            Span<byte> nonce = envelope.AsSpan(HeaderSize - Aead.NonceSize, Aead.NonceSize);
            RandomSource.Fill(nonce);
            using SecretBuffer key = DeriveEnvelopeKey(ephemeralKey, receiverKey, envelope.AsSpan(1, EcCurve.P384.PointSize), wrappingKey, purpose);
            Aead.Seal(key.Span, nonce, Encoding.UTF8.GetBytes(purpose), secret, envelope.AsSpan(HeaderSize));
            return envelope;
        }
    }

    /// <summary>Decrypts an envelope. Returns null if it was encrypted for another HSM or purpose, or was changed.</summary>
    public static SecretBuffer? TryOpen(EvpKey wrappingKey, string purpose, ReadOnlySpan<byte> envelope)
    {
        if (
            envelope.Length < HeaderSize + Aead.TagSize
            || envelope[0] != FormatVersion
            || !EvpKey.TryOpenEcPublic(EcCurve.P384, envelope.Slice(1, EcCurve.P384.PointSize), out EvpKey? ephemeralKey)
        )
        {
            return null;
        }

        using (ephemeralKey)
        {
            ReadOnlySpan<byte> ephemeralPoint = envelope.Slice(1, EcCurve.P384.PointSize);
            using SecretBuffer key = DeriveEnvelopeKey(wrappingKey, ephemeralKey, ephemeralPoint, wrappingKey.ReadPoint(), purpose);
            using SecretBuffer secret = SecretBuffer.Allocate(envelope.Length - HeaderSize - Aead.TagSize);
            ReadOnlySpan<byte> nonce = envelope.Slice(HeaderSize - Aead.NonceSize, Aead.NonceSize);
            byte[] associated = Encoding.UTF8.GetBytes(purpose);
            return Aead.TryOpen(key.Span, nonce, associated, envelope[HeaderSize..], secret.Span) ? secret.Move() : null;
        }
    }

    private static SecretBuffer DeriveEnvelopeKey(
        EvpKey privateKey,
        EvpKey peer,
        ReadOnlySpan<byte> ephemeralPoint,
        ReadOnlySpan<byte> wrappingPoint,
        string purpose
    )
    {
        using SecretBuffer shared = privateKey.Agree(peer) ?? throw new CryptographicException("the two keys have no shared secret");
        return Hkdf.DeriveKey(shared.Span, [.. ephemeralPoint, .. wrappingPoint], Encoding.UTF8.GetBytes($"strongroom envelope v1\0{purpose}"), Aead.KeySize);
    }
}
