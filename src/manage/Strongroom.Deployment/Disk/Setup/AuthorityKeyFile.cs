using System.Security.Cryptography;
using System.Text;

namespace Strongroom.Deployment.Disk.Setup;

/// <summary>The file with the encrypted private key of a CA (PKCS #8, PBKDF2).</summary>
internal sealed class AuthorityKeyFile(string path)
{
    /// <summary>Only tests set it, because each use takes a second.</summary>
    public static PbeParameters Protection { get; internal set; } = new(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 600_000);

    public string Path => path;

    public static string Export(ECDsa key, ReadOnlySpan<byte> passphrase) =>
        (passphrase.IsEmpty ? key.ExportPkcs8PrivateKeyPem() : key.ExportEncryptedPkcs8PrivateKeyPem(passphrase, Protection)) + "\n";

    public static bool IsEncrypted(string pem) => pem.Contains("BEGIN ENCRYPTED PRIVATE KEY", StringComparison.Ordinal);

    public static void Import(AsymmetricAlgorithm key, string pem, ReadOnlySpan<byte> passphrase)
    {
        if (IsEncrypted(pem))
        {
            key.ImportFromEncryptedPem(pem, passphrase);
        }
        else
        {
            key.ImportFromPem(pem);
        }
    }

    /// <summary>Returns the key encrypted under the new passphrase, in PEM. Null if the file already has that passphrase. Changes nothing.</summary>
    /// <exception cref="RefusalException">Neither passphrase opens the file.</exception>
    public string? EncryptAgain(byte[][] presentForms, byte[] next)
    {
        var pem = File.ReadAllText(path);
        using var key = ECDsa.Create();
        if (presentForms.Any(form => TryImport(key, pem, form)))
        {
            return key.ExportEncryptedPkcs8PrivateKeyPem(next, Protection) + "\n";
        }

        if (TryImport(key, pem, next))
        {
            return null;
        }

        throw new RefusalException(
            $"Neither the present nor the new passphrase opens {path}. No key was changed.",
            "Repeat the command. After an interruption, give the same two passphrases as before."
        );
    }

    /// <summary>Replaces the file completely or not at all, and keeps its mode.</summary>
    public void Replace(string pem)
    {
        // Replacing a link would leave its target under the old passphrase.
        var file = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;

        // The draft has a fixed name, so that the next run removes the draft of a killed one.
        DurableFile.Replace(file, Encoding.UTF8.GetBytes(pem), File.GetUnixFileMode(file), draft: file + ".passphrase.new");
    }

    private static bool TryImport(ECDsa key, string pem, byte[] passphrase)
    {
        try
        {
            key.ImportFromEncryptedPem(pem, passphrase);
            return true;
        }
        catch (Exception wrong) when (wrong is CryptographicException or ArgumentException)
        {
            return false;
        }
    }
}
