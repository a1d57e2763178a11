using Org.BouncyCastle.Crypto.Generators;
using Strongroom.Files;

namespace Strongroom.KeyFiles;

/// <summary>
/// Reads private keys in the older encrypted PEM format of OpenSSL, which `openssl rsa -aes256 -traditional` and `ssh-keygen -m PEM` write.
/// The text begins with the headers Proc-Type and DEK-Info (RFC 1421). The key is derived from the passphrase with MD5 (EVP_BytesToKey, one
/// round). .NET has no function for this.
/// </summary>
public static class EncryptedPem
{
    private const string EncryptedHeader = "Proc-Type: 4,ENCRYPTED";
    private const int SaltSize = 8;

    public static bool IsIn(ReadOnlySpan<char> text) => text.Contains(EncryptedHeader, StringComparison.Ordinal);

    /// <summary>Returns the headers and the ciphertext of each complete block.</summary>
    internal static List<string> FindBlocks(ReadOnlySpan<char> text)
    {
        List<string> blocks = [];
        while (text.IndexOf(EncryptedHeader) is int start and >= 0)
        {
            var length = text[start..].IndexOf("-----"); // up to the END line
            if (length < 0)
            {
                break;
            }

            blocks.Add(text.Slice(start, length)[EncryptedHeader.Length..].ToString());
            text = text[(start + length)..];
        }

        return blocks;
    }

    /// <summary>Returns the key in DER, or null if the passphrase is wrong.</summary>
    /// <exception cref="FormatException">The block is damaged.</exception>
    internal static byte[]? Decrypt(string block, FilePassphrase passphrase)
    {
        var words = block.Split([' ', ',', '\t', '\r', '\n'], 4, StringSplitOptions.RemoveEmptyEntries);
        if (words is not ["DEK-Info:", var cipherName, var ivInHex, var body])
        {
            throw new FormatException("it has no complete DEK-Info");
        }

        var cipher = FileCipher.Find(cipherName);
        var iv = Convert.FromHexString(ivInHex);
        var data = TypedBase64.Decode(body);
        return passphrase.TryUtf8(utf8 =>
        {
            var derivedKey = DeriveKey(utf8, salt: iv[..SaltSize], cipher.KeySize);
            return FilePassphrase.UseAndWipe(derivedKey, key => cipher.Decrypt(key, iv, data));
        });
    }

    // This derivation needs MD5. It uses BouncyCastle, because a host's OpenSSL in FIPS mode has no MD5.
    private static byte[] DeriveKey(byte[] secret, byte[] salt, int size) => KeyDerivation.Run(new OpenSslPbeParametersGenerator(), secret, salt, 1, size);
}
