using System.Security.Cryptography;
using System.Security.Cryptography.Pkcs;
using System.Text;
using Strongroom.AdminCli.Terminal;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Files;

namespace Strongroom.AdminCli.Approvals;

/// <summary>The private keys of users, in PEM files as openssl writes them.</summary>
internal static class KeyFile
{
    private const int Largest = 65536;
    private static readonly PbeParameters KeyProtection = new(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 600_000);

    /// <summary>Creates a key on the curve P-256.</summary>
    /// <param name="path">The new file.</param>
    /// <param name="passphrase">Encrypts the key (PKCS #8, PBKDF2).</param>
    public static void Create(string path, ReadOnlySpan<byte> passphrase)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!, PrivateFile.OwnerOnlyDirectory);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        PrivateFile.Write(path, key.ExportEncryptedPkcs8PrivateKeyPem(passphrase, KeyProtection) + "\n");
    }

    /// <summary>Reads a private key from a PEM file.</summary>
    /// <param name="passphraseFile">A file whose first line is the passphrase. Null: the user is asked for the passphrase if the key is encrypted.</param>
    public static ApprovalKey Open(string path, string? passphraseFile) => Open(path, () => SecretInput.ReadExisting(passphraseFile, $"Passphrase of {path}"));

    /// <summary>Reads a private key from a PEM file.</summary>
    /// <param name="passphrases">Functions that return possible passphrases of an encrypted key, in UTF-8. Each function is called only if the earlier
    /// passphrases did not open the key. The returned arrays are cleared.</param>
    public static ApprovalKey Open(string path, params Func<byte[][]>[] passphrases)
    {
        if (new FileInfo(path) is not { Exists: true, Length: <= Largest })
        {
            throw new RefusalException(File.Exists(path) ? $"{path} is too large for a private key." : $"There is no file {path}.");
        }

        var pem = SavedText.ReadPemFile(path);
        byte[]? pkcs8 = null;
        try
        {
            pkcs8 = Find(pem) switch
            {
                ("PRIVATE KEY", var der) => der,
                ("ENCRYPTED PRIVATE KEY", var der) => Decrypt(path, der, passphrases),
                ("RSA PRIVATE KEY", var der) when !IsEncryptedByOpenSsl(pem) => FromRsa(der),
                ("EC PRIVATE KEY", var der) when !IsEncryptedByOpenSsl(pem) => FromEc(der),
                (null, _) => throw new RefusalException($"{path} has no private key in PEM (BEGIN PRIVATE KEY)."),
                _ => throw new RefusalException($"{path} is in an older format. Convert it:", $"openssl pkcs8 -topk8 -in {path} -out new.key"),
            };
            return ApprovalKey.FromPkcs8(pkcs8);
        }
        catch (CryptographicException error)
        {
            throw new RefusalException($"{path} can't be used: {error.Message}", "Keys for approvals are RSA (2048 to 4096 bits), P-256 or Ed25519.", error);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(pkcs8);
        }
    }

    // `openssl ecparam -genkey` writes a block with the curve before the key.
    private static (string? Label, byte[] Der) Find(string pem)
    {
        for (var rest = pem.AsSpan(); PemEncoding.TryFind(rest, out var fields); rest = rest[fields.Location.End..])
        {
            if (rest[fields.Label].EndsWith("PRIVATE KEY"))
            {
                return (rest[fields.Label].ToString(), Convert.FromBase64String(rest[fields.Base64Data].ToString()));
            }
        }

        // A key that is encrypted in OpenSSL's own format has additional headers. .NET's PEM reader does not find such a key.
        return IsEncryptedByOpenSsl(pem) ? ("", []) : (null, []);
    }

    private static bool IsEncryptedByOpenSsl(string pem) => pem.Contains("Proc-Type: 4,ENCRYPTED", StringComparison.Ordinal);

    private static byte[] Decrypt(string path, byte[] encrypted, Func<byte[][]>[] sources)
    {
        foreach (var source in sources)
        {
            if (Decrypt(encrypted, source()) is { } key)
            {
                return key;
            }
        }

        throw new RefusalException($"The passphrase does not open {path}.");
    }

    private static byte[]? Decrypt(byte[] encrypted, byte[][] passphrases)
    {
        try
        {
            foreach (var passphrase in passphrases)
            {
                // The passphrase is converted to characters, because the encryption schemes of PKCS #12 need it in UTF-16.
                Span<char> letters = GC.AllocateUninitializedArray<char>(passphrase.Length, pinned: true);
                try
                {
                    return Pkcs8PrivateKeyInfo.DecryptAndDecode(letters[..Encoding.UTF8.GetChars(passphrase, letters)], encrypted, out _).Encode();
                }
                catch (CryptographicException)
                {
                    // Another form of the passphrase may be right.
                }
                finally
                {
                    letters.Clear();
                }
            }
        }
        finally
        {
            foreach (var passphrase in passphrases)
            {
                CryptographicOperations.ZeroMemory(passphrase);
            }
        }

        return null;
    }

    private static byte[] FromRsa(byte[] der)
    {
        using var rsa = RSA.Create();
        rsa.ImportRSAPrivateKey(der, out _);
        return rsa.ExportPkcs8PrivateKey();
    }

    private static byte[] FromEc(byte[] der)
    {
        using var ec = ECDsa.Create();
        ec.ImportECPrivateKey(der, out _);
        return ec.ExportPkcs8PrivateKey();
    }
}
