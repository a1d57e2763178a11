using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.Pkcs;
using System.Text;
using Strongroom.CloudHsmCli.Shell;

namespace Strongroom.CloudHsmCli.Importing;

/// <summary>
/// Decrypts an EncryptedPrivateKeyInfo (RFC 5958, section 3) with .NET, which supports PBES2 with PBKDF2 (RFC 8018), and the older schemes
/// of PKCS#5 and PKCS#12.
/// </summary>
internal static class EncryptedPkcs8
{
    private const string Pbes2 = "1.2.840.113549.1.5.13";
    private const string Scrypt = "1.3.6.1.4.1.11591.4.11";

    /// <summary>Returns the key as unencrypted PKCS#8.</summary>
    /// <param name="path">The path of the file, for error messages.</param>
    /// <param name="encrypted">The encrypted key in DER.</param>
    /// <param name="password">Returns the passphrase in UTF-8. The result is cleared.</param>
    public static byte[] Decrypt(string path, byte[] encrypted, Func<byte[]> password)
    {
        if (UsesScrypt(encrypted))
        {
            throw new CommandRefusedException(
                $"{path} is encrypted with a key derived by scrypt, which this program does not support. {Pkcs8.Conversion(path)}"
            );
        }

        var secret = password();

        // .NET needs characters here, because the schemes of PKCS#12 use the passphrase in UTF-16.
        Span<char> letters = GC.AllocateUninitializedArray<char>(secret.Length, pinned: true);
        try
        {
            var info = Pkcs8PrivateKeyInfo.DecryptAndDecode(letters[..Encoding.UTF8.GetChars(secret, letters)], encrypted, out _);
            try
            {
                return info.Encode();
            }
            finally
            {
                CryptographicOperations.ZeroMemory(System.Runtime.InteropServices.MemoryMarshal.AsMemory(info.PrivateKeyBytes).Span);
            }
        }
        catch (CryptographicException e)
        {
            throw new CommandRefusedException(
                $"{path}: the password is wrong, or the file is encrypted in a way that this program does not support. {Pkcs8.Conversion(path)}",
                e
            );
        }
        finally
        {
            letters.Clear();
            CryptographicOperations.ZeroMemory(secret);
        }
    }

    private static bool UsesScrypt(byte[] encrypted)
    {
        var scheme = new AsnReader(encrypted, AsnEncodingRules.BER).ReadSequence().ReadSequence();
        return scheme.ReadObjectIdentifier() == Pbes2 && scheme.ReadSequence().ReadSequence().ReadObjectIdentifier() == Scrypt;
    }
}
