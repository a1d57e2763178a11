using System.Security.Cryptography;
using Strongroom.Client;

namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>A new admin's files in the current folder: the approval key, and the encrypted password and public key for the cluster.</summary>
public sealed class NewAdminFiles
{
    private const string Label = "STRONGROOM NEW ADMIN";
    private const int MaxNameLength = 31;
    private const int MaxEncryptedLength = 2048;

    /// <exception cref="RefusalException">No user can have this name.</exception>
    public NewAdminFiles(string name)
    {
        var isValid = name.Length is > 0 and <= MaxNameLength && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_');
        if (!isValid)
        {
            throw new RefusalException($"An admin's name has up to {MaxNameLength} letters, digits and underscores.");
        }

        Name = name.ToLowerInvariant();
    }

    public string Name { get; }

    public string KeyFile => $"{Name}.key";

    public string EncryptedFile => $"{Name}.admin";

    public static byte[] Read(string path)
    {
        var text = Directory.Exists(path) ? "" : SavedText.ReadPemFile(path);
        if (!PemEncoding.TryFind(text, out var pem) || text[pem.Label] != Label || pem.DecodedDataLength > MaxEncryptedLength)
        {
            throw new RefusalException($"{path} is not the file of a new admin.", "The newcomer creates it with: strongroom admin create NAME");
        }

        return Convert.FromBase64String(text[pem.Base64Data]);
    }

    /// <summary>Calls <paramref name="use"/> with the approval key. A missing key is generated, and is kept only if the call succeeds.</summary>
    /// <param name="password">Encrypts a new key.</param>
    /// <param name="askPassphrase">For an existing key that the password does not open.</param>
    public async Task<T> UseKeyAsync<T>(byte[] password, Func<byte[][]> askPassphrase, Func<ApprovalKey, Task<T>> use)
    {
        var isNew = !File.Exists(KeyFile);
        var path = isNew ? $"{KeyFile}.{Guid.NewGuid():N}" : KeyFile;
        try
        {
            if (isNew)
            {
                ApprovalKeyFile.Create(path, password);
            }

            using var key = ApprovalKeyFile.Open(path, () => [password.ToArray()], askPassphrase);
            var result = await use(key);
            if (isNew)
            {
                File.Move(path, KeyFile, overwrite: false);
                DiskSync.DirectoryOf(Path.GetFullPath(KeyFile));
            }

            return result;
        }
        finally
        {
            if (isNew)
            {
                File.Delete(path);
            }
        }
    }

    public void Write(ReadOnlySpan<byte> encrypted) => PrivateFile.Write(Path.GetFullPath(EncryptedFile), PemEncoding.WriteString(Label, encrypted) + "\n");
}
