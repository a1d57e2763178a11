using System.Formats.Asn1;
using System.Runtime.InteropServices;
using System.Security.Cryptography.Pkcs;

namespace Strongroom.KeyFiles;

/// <summary>
/// Decrypts an EncryptedPrivateKeyInfo (RFC 5958, section 3) with .NET, which supports PBES2 with PBKDF2 (RFC 8018), and the older schemes
/// of PKCS#5 and PKCS#12.
/// </summary>
public static class EncryptedPkcs8
{
    private const string Pbes2 = "1.2.840.113549.1.5.13";
    private const string Scrypt = "1.3.6.1.4.1.11591.4.11";

    /// <summary>Returns the key as unencrypted PKCS#8.</summary>
    /// <param name="path">The path of the file, for error messages.</param>
    /// <param name="password">Returns the passphrase in UTF-8. The result is cleared.</param>
    public static byte[] Decrypt(string path, ReadOnlyMemory<byte> encrypted, Func<byte[]> password)
    {
        if (UsesScrypt(encrypted))
        {
            throw new KeyFileException($"{path} is encrypted with a key derived by scrypt, which this program does not support. {Pkcs8.Conversion(path)}");
        }

        return TryDecrypt(encrypted, password())
            ?? throw new KeyFileException(
                $"{path}: the password is wrong, or the file is encrypted in a way that this program does not support. {Pkcs8.Conversion(path)}"
            );
    }

    /// <summary>Returns null if the passphrase does not open the key.</summary>
    /// <param name="passphrase">In UTF-8. It is cleared.</param>
    public static byte[]? TryDecrypt(ReadOnlyMemory<byte> encrypted, byte[] passphrase)
    {
        using var letters = new FilePassphrase(passphrase);
        try
        {
            return Decrypt(encrypted, letters.Text);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    internal static byte[] Decrypt(ReadOnlyMemory<byte> encrypted, ReadOnlySpan<char> passphrase)
    {
        var info = Pkcs8PrivateKeyInfo.DecryptAndDecode(passphrase, encrypted, out _);
        try
        {
            return info.Encode();
        }
        finally
        {
            CryptographicOperations.ZeroMemory(MemoryMarshal.AsMemory(info.PrivateKeyBytes).Span);
        }
    }

    private static bool UsesScrypt(ReadOnlyMemory<byte> encrypted)
    {
        var scheme = new AsnReader(encrypted, AsnEncodingRules.BER).ReadSequence().ReadSequence();
        return scheme.ReadObjectIdentifier() == Pbes2 && scheme.ReadSequence().ReadSequence().ReadObjectIdentifier() == Scrypt;
    }
}
