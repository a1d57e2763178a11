using System.Diagnostics.CodeAnalysis;
using System.Formats.Asn1;

namespace Strongroom.KeyFiles;

/// <summary>
/// Reads private keys in the older encrypted PEM format of OpenSSL, which `openssl rsa -aes256 -traditional` and `ssh-keygen -m PEM` write.
/// The text begins with the headers Proc-Type and DEK-Info (RFC 1421). The key is derived from the passphrase with MD5 (EVP_BytesToKey, one
/// round). .NET has no function for this.
/// </summary>
public static class EncryptedPem
{
    private const string Encrypted = "Proc-Type: 4,ENCRYPTED";
    private const string Algorithm = "DEK-Info: ";
    private const int SaltSize = 8;

    private static readonly Dictionary<string, int> KeySizes = new()
    {
        ["AES-128-CBC"] = 16,
        ["AES-192-CBC"] = 24,
        ["AES-256-CBC"] = 32,
        ["DES-EDE3-CBC"] = 24,
    };

    public static bool IsIn(ReadOnlySpan<char> text) => text.Contains(Encrypted, StringComparison.Ordinal);

    /// <summary>Returns the key in DER, in the format that the PEM label names.</summary>
    /// <param name="path">The path of the file, for error messages.</param>
    /// <param name="password">Returns the passphrase in UTF-8. The result is cleared.</param>
    /// <exception cref="FormatException">The headers are incomplete.</exception>
    public static byte[] Decrypt(string path, ReadOnlySpan<char> text, Func<byte[]> password)
    {
        var headers = text[text.IndexOf(Encrypted)..];
        var dek = headers.IndexOf(Algorithm) is var at and >= 0 ? headers[(at + Algorithm.Length)..] : throw new FormatException("it has no DEK-Info");
        var line = dek.IndexOfAny('\r', '\n') is var end and >= 0 ? dek[..end] : throw new FormatException("it ends after DEK-Info");
        var comma = line.IndexOf(',');
        var name = comma < 0 ? line.ToString() : line[..comma].ToString();
        if (!KeySizes.TryGetValue(name, out var keySize))
        {
            throw new KeyFileException($"{path} is encrypted with {name}, which this program can't decrypt. {Pkcs8.Conversion(path)}");
        }

        var iv = Convert.FromHexString(line[(comma + 1)..].Trim());
        var body = dek[end..];
        var last = body.IndexOf("-----END ");
        var data = Convert.FromBase64String((last >= 0 ? body[..last] : throw new FormatException("its last line is missing")).ToString());
        var secret = password();
        var key = DeriveKey(secret, iv.Length >= SaltSize ? iv.AsSpan(0, SaltSize) : throw new FormatException("its DEK-Info has no IV"), keySize);
        try
        {
            using var cipher = Cipher(name);
            cipher.SetKey(key);
            var der = cipher.DecryptCbc(data, iv);

            // About one wrong password in 256 produces valid padding by chance. About one in 100,000 also produces bytes that begin like a
            // key.
            return
                AsnDecoder.TryReadEncodedValue(der, AsnEncodingRules.BER, out var tag, out _, out _, out var size)
                && tag == Asn1Tag.Sequence
                && size == der.Length
                ? der
                : throw new CryptographicException("the decrypted content is not a key");
        }
        catch (CryptographicException e)
        {
            throw new KeyFileException($"{path}: the password is wrong", e);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(secret);
            CryptographicOperations.ZeroMemory(key);
        }
    }

    [SuppressMessage("Security", "CA5350:Do Not Use Weak Cryptographic Algorithms", Justification = "The user's file is encrypted so; nothing new is.")]
    private static SymmetricAlgorithm Cipher(string name) => name[0] == 'A' ? Aes.Create() : TripleDES.Create();

    [SuppressMessage("Security", "CA5351:Do Not Use Broken Cryptographic Algorithms", Justification = "The user's file is encrypted so; nothing new is.")]
    private static byte[] DeriveKey(byte[] secret, ReadOnlySpan<byte> salt, int size)
    {
        using var md5 = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
        var blocks = GC.AllocateArray<byte>(2 * MD5.HashSizeInBytes, pinned: true);
        for (var at = 0; at < blocks.Length; at += MD5.HashSizeInBytes)
        {
            md5.AppendData(blocks.AsSpan(0, at));
            md5.AppendData(secret);
            md5.AppendData(salt);
            md5.GetHashAndReset(blocks.AsSpan(at));
        }

        var key = GC.AllocateUninitializedArray<byte>(size, pinned: true);
        blocks.AsSpan(0, size).CopyTo(key);
        CryptographicOperations.ZeroMemory(blocks);
        return key;
    }
}
