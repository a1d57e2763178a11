namespace Strongroom.Migration;

/// <summary>CKM_RSA_AES_KEY_WRAP: a new AES key under RSA-OAEP with SHA-256, followed by the key under RFC 5649.</summary>
internal static class RsaAesWrapping
{
    public static byte[] Wrap(RSA recipient, ReadOnlySpan<byte> key)
    {
        Span<byte> transportKey = stackalloc byte[32];
        try
        {
            RandomNumberGenerator.Fill(transportKey);
            using var aes = Aes.Create();
            aes.SetKey(transportKey);
            return [.. recipient.Encrypt(transportKey, RSAEncryptionPadding.OaepSHA256), .. aes.EncryptKeyWrapPadded(key)];
        }
        finally
        {
            CryptographicOperations.ZeroMemory(transportKey);
        }
    }
}
