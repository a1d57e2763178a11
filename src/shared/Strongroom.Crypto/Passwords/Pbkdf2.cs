namespace Strongroom.Crypto;

/// <summary>PBKDF2 (RFC 8018 5.2, SP 800-132) for applications. Logins use <see cref="PasswordHash"/>.</summary>
public static class Pbkdf2
{
    /// <summary>Derives a key into locked memory. Password and salt can have any length.</summary>
    /// <param name="hash">The hash function of the HMAC.</param>
    /// <param name="iterations">At least 1; a million takes about half a second.</param>
    /// <param name="length">Length of the key in bytes, at least 1.</param>
    public static SecretBuffer DeriveKey(DigestAlgorithm hash, ReadOnlySpan<byte> password, ReadOnlySpan<byte> salt, ulong iterations, int length)
    {
        using var output = SecretBuffer.Allocate(length);
        PasswordDerivation.Pbkdf2(hash, password, salt, iterations, output.Span);
        return output.Move();
    }
}
