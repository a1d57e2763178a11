using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.KeyFiles;

namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>The private keys of users, in PEM files as openssl writes them.</summary>
public static class ApprovalKeyFile
{
    private const int MaxSize = 65536;
    private static readonly PbeParameters KeyProtection = new(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 600_000);

    /// <param name="passphrase">Encrypts the key (PKCS #8, PBKDF2).</param>
    public static void Create(string path, ReadOnlySpan<byte> passphrase)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!, PrivateFile.OwnerOnlyDirectory);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        PrivateFile.Write(path, key.ExportEncryptedPkcs8PrivateKeyPem(passphrase, KeyProtection) + "\n");
    }

    /// <param name="passphrases">Functions that return possible passphrases of an encrypted key, in UTF-8. Each function is called only if the earlier
    /// passphrases did not open the key. The returned arrays are cleared.</param>
    public static ApprovalKey Open(string path, params Func<byte[][]>[] passphrases)
    {
        if (new FileInfo(path) is not { Exists: true, Length: <= MaxSize })
        {
            throw new RefusalException(File.Exists(path) ? $"{path} is too large for a private key." : $"There is no file {path}.");
        }

        using var pem = new PemFile(SavedText.ReadPemFile(path));
        var hasOlderEncryption = EncryptedPem.IsIn(pem.Text);
        byte[]? pkcs8 = null;
        try
        {
            // `openssl ecparam -genkey` writes a block with the curve before the key.
            pkcs8 = pem.Blocks.Find(block => block.Label.EndsWith("PRIVATE KEY", StringComparison.Ordinal)) switch
            {
                ("PRIVATE KEY", var der) => der,
                ("ENCRYPTED PRIVATE KEY", var der) => Decrypt(path, der, passphrases),
                ("RSA PRIVATE KEY", var der) when !hasOlderEncryption => ConvertRsaToPkcs8(der),
                ("EC PRIVATE KEY", var der) when !hasOlderEncryption => ConvertEcToPkcs8(der),
                (null, _) when !hasOlderEncryption => throw new RefusalException($"{path} has no private key in PEM (BEGIN PRIVATE KEY)."),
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

    private static byte[] Decrypt(string path, byte[] encrypted, Func<byte[][]>[] passphraseSources)
    {
        foreach (var getPassphrases in passphraseSources)
        {
            if (TryPassphrasesAndClear(encrypted, getPassphrases()) is { } key)
            {
                return key;
            }
        }

        throw new RefusalException($"The passphrase does not open {path}.");
    }

    private static byte[]? TryPassphrasesAndClear(byte[] encrypted, byte[][] passphrases)
    {
        try
        {
            return passphrases.Select(passphrase => EncryptedPkcs8.TryDecrypt(encrypted, passphrase)).FirstOrDefault(key => key is not null);
        }
        finally
        {
            Array.ForEach(passphrases, passphrase => CryptographicOperations.ZeroMemory(passphrase));
        }
    }

    private static byte[] ConvertRsaToPkcs8(byte[] der)
    {
        using var rsa = RSA.Create();
        rsa.ImportRSAPrivateKey(der, out _);
        return rsa.ExportPkcs8PrivateKey();
    }

    private static byte[] ConvertEcToPkcs8(byte[] der)
    {
        using var ec = ECDsa.Create();
        ec.ImportECPrivateKey(der, out _);
        return ec.ExportPkcs8PrivateKey();
    }
}
