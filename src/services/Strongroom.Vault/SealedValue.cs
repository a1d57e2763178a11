using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Strongroom.Vault;

/// <summary>
/// A value that the KMS can't encrypt directly, because it is empty or has more than 4,096 bytes. It is encrypted with a data key
/// (AES-256-GCM), and the KMS encrypts the data key. The format is: <see cref="Format"/>, length of the encrypted data key (2 bytes,
/// big-endian), that key, nonce, tag, ciphertext.
/// </summary>
/// <param name="Key">the encrypted data key</param>
/// <param name="Content">nonce, tag and ciphertext</param>
internal sealed record SealedValue(byte[] Key, byte[] Content)
{
    /// <summary>Maximum number of bytes that the KMS encrypts directly.</summary>
    public const int MaxDirectLength = 4096;

    // No ciphertext of the KMS starts with this byte.
    private const byte Format = 0x80;
    private const int NonceSize = 12;
    private const int TagSize = 16;

    /// <param name="plaintextKey">the data key, which must be new; it is cleared</param>
    public static SealedValue Seal(byte[] encryptedKey, byte[] plaintextKey, ReadOnlySpan<byte> value)
    {
        var content = new byte[NonceSize + TagSize + value.Length];
        RandomNumberGenerator.Fill(content.AsSpan(0, NonceSize));
        using var cipher = new AesGcm(plaintextKey, TagSize);
        CryptographicOperations.ZeroMemory(plaintextKey);
        cipher.Encrypt(content.AsSpan(0, NonceSize), value, content.AsSpan(NonceSize + TagSize), content.AsSpan(NonceSize, TagSize));
        return new SealedValue(encryptedKey, content);
    }

    /// <returns>null if it is a ciphertext of the KMS</returns>
    public static SealedValue? Read(ReadOnlySpan<byte> written)
    {
        if (written is not [Format, _, _, .. var rest]) // The two bytes are the length of the encrypted key.
        {
            return null;
        }

        int keyLength = BinaryPrimitives.ReadUInt16BigEndian(written[1..]);
        return rest.Length < keyLength + NonceSize + TagSize ? null : new SealedValue(rest[..keyLength].ToArray(), rest[keyLength..].ToArray());
    }

    public byte[] Write()
    {
        Span<byte> length = stackalloc byte[2];
        BinaryPrimitives.WriteUInt16BigEndian(length, checked((ushort)Key.Length));
        return [Format, .. length, .. Key, .. Content];
    }

    /// <param name="plaintextKey">the data key; it is cleared</param>
    /// <exception cref="VaultRefusal">The value was changed.</exception>
    public byte[] Open(byte[] plaintextKey)
    {
        var value = new byte[Content.Length - NonceSize - TagSize];
        using var cipher = new AesGcm(plaintextKey, TagSize);
        CryptographicOperations.ZeroMemory(plaintextKey);
        try
        {
            cipher.Decrypt(Content.AsSpan(0, NonceSize), Content.AsSpan(NonceSize + TagSize), Content.AsSpan(NonceSize, TagSize), value);
            return value;
        }
        catch (AuthenticationTagMismatchException)
        {
            throw Parameters.Invalid("invalid ciphertext: its bytes were changed");
        }
    }
}
