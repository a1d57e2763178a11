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
        for (var start = text.IndexOf(EncryptedHeader); start >= 0; start = text.IndexOf(EncryptedHeader))
        {
            var length = text[start..].IndexOf("-----");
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
        byte[] KeyOf(byte[] form) => DeriveKey(form, iv[..SaltSize], cipher.KeySize);
        return passphrase.TryUtf8(form => FilePassphrase.UseAndWipe(KeyOf(form), key => cipher.Decrypt(key, iv, data)));
    }

    // BouncyCastle has MD5 also on a host whose OpenSSL has only the FIPS provider.
    private static byte[] DeriveKey(byte[] secret, byte[] salt, int size) => KeyDerivation.Run(new OpenSslPbeParametersGenerator(), secret, salt, 1, size);
}
