using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.KmsKeys.Ciphertexts;

/// <summary>
/// A ciphertext of a symmetric KMS key: format 1 (1 byte), key id (17), material id (32), salt (32), IV (12), the data encrypted with
/// AES-256-GCM, and the tag (16).
/// Each message has its own key. It is derived from the KMS key with HKDF-SHA-256 and a random salt. So no IV is used twice with the same
/// key, even with a very large number of messages. The authenticated data is everything before the encrypted data, and the encryption
/// context.
/// </summary>
internal static class KmsCiphertext
{
    /// <summary>The number of bytes by which a ciphertext is longer than its data.</summary>
    public const int Overhead = DataOffset + Aead.TagSize;

    private const byte Format = 1;
    private const int MaterialIdOffset = 1 + KmsKeyId.Size;
    private const int SaltOffset = MaterialIdOffset + KeyToken.MaterialIdSize;
    private const int SaltSize = 32;
    private const int IvOffset = SaltOffset + SaltSize;
    private const int DataOffset = IvOffset + Aead.NonceSize;

    private static ReadOnlySpan<byte> Purpose => "strongroom kms message v1"u8;

    public static byte[] Seal(KeyToken token, ReadOnlySpan<byte> context, ReadOnlySpan<byte> data)
    {
        byte[] sealedData = new byte[data.Length + Overhead];
        WriteFormatAndIds(token, sealedData);
        RandomSource.Fill(sealedData.AsSpan(SaltOffset, SaltSize + Aead.NonceSize));
        using SecretBuffer key = DeriveMessageKey(token, sealedData);
        Aead.Seal(key.Span, sealedData.AsSpan(IvOffset, Aead.NonceSize), BuildAssociatedData(sealedData, context), data, sealedData.AsSpan(DataOffset));
        return sealedData;
    }

    /// <summary>Decrypts a ciphertext. Returns null if it was made with another key or another context.</summary>
    public static SecretBuffer? Open(KeyToken token, ReadOnlySpan<byte> context, ReadOnlySpan<byte> sealedData)
    {
        Span<byte> header = stackalloc byte[SaltOffset];
        WriteFormatAndIds(token, header);

        // The material id is not compared, because other clusters have other ids for the same material. The tag authenticates it.
        if (sealedData.Length < Overhead || !sealedData.StartsWith(header[..MaterialIdOffset]))
        {
            return null;
        }

        using SecretBuffer key = DeriveMessageKey(token, sealedData);
        using SecretBuffer data = SecretBuffer.Allocate(sealedData.Length - Overhead);
        ReadOnlySpan<byte> iv = sealedData.Slice(IvOffset, Aead.NonceSize);
        bool isAuthentic = Aead.TryOpen(key.Span, iv, BuildAssociatedData(sealedData, context), sealedData[DataOffset..], data.Span);
        return isAuthentic ? data.Move() : null;
    }

    private static void WriteFormatAndIds(KeyToken token, Span<byte> output)
    {
        output[0] = Format;
        token.Id.Write(output[1..]);
        token.MaterialId.Span.CopyTo(output[MaterialIdOffset..]);
    }

    private static SecretBuffer DeriveMessageKey(KeyToken token, ReadOnlySpan<byte> sealedData) =>
        Hkdf.DeriveKey(((SecretKey)token.Key).Value, sealedData.Slice(SaltOffset, SaltSize), Purpose, Aead.KeySize);

    private static byte[] BuildAssociatedData(ReadOnlySpan<byte> sealedData, ReadOnlySpan<byte> context) => [.. sealedData[..DataOffset], .. context];
}
