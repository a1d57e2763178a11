using Strongroom.Deployment.Backups.Uploads;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>A folder with a fetched backup, and the root key that opens it.</summary>
internal sealed class DownloadFolder(string folder)
{
    public const string RootKeyName = "root.key";

    // Lets only one thread shred the root key.
    private readonly Lock _shredding = new();

    // Lists the backups that an HSM has found unusable. A pipe has the secret of only one backup, so the next run must begin with the next backup.
    private string SkippedFile => Path.Combine(folder, "skipped");

    private string RootKeyFile => Path.Combine(folder, RootKeyName);

    public static DownloadFolder OfRestore(Layout layout) => new(Path.Combine(layout.Root, "restore-download"));

    /// <summary>Also creates DIR, with the default mode.</summary>
    public void Create()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(folder)!);
        Directory.CreateDirectory(folder, PrivateFile.OwnerOnlyDirectory);
    }

    public string FileOf(string backup) => Path.Combine(folder, backup + RegionUpload.Ending);

    public string CopyBackup(string file)
    {
        var copy = FileOf(Path.GetFileNameWithoutExtension(file));
        File.Copy(file, copy, overwrite: true);
        return copy;
    }

    public async Task<string[]> ReadSkippedAsync(CancellationToken cancel) => File.Exists(SkippedFile) ? await File.ReadAllLinesAsync(SkippedFile, cancel) : [];

    public async Task MarkUnusableAsync(string backup, CancellationToken cancel)
    {
        await File.AppendAllLinesAsync(SkippedFile, [backup], cancel);
        File.Delete(FileOf(backup));
    }

    public string? FindRootKey() => File.Exists(RootKeyFile) ? RootKeyFile : null;

    /// <summary>Writes the key in plaintext, clears the array, and returns the file's path.</summary>
    public string WriteRootKey(byte[] rootKey)
    {
        using var clearedKey = new ClearedBytes(rootKey);
        DurableFile.Replace(RootKeyFile, rootKey, PrivateFile.OwnerOnly);
        return RootKeyFile;
    }

    /// <summary>If the HSM is not able to read a root key's file, copies that file into this folder.</summary>
    /// <returns>The copy's path; null if the file does not exist or the HSM can read it.</returns>
    public string? CopyHiddenRootKey(string? file, Func<string, bool> canRead)
    {
        if (!File.Exists(file) || canRead(Path.GetFullPath(file)))
        {
            return null;
        }

        Create();
        return WriteRootKey(SavedText.ReadBytes(file));
    }

    public void ShredRootKey()
    {
        lock (_shredding)
        {
            if (FindRootKey() is { } rootKey)
            {
                PrivateFile.Shred(rootKey);
            }
        }
    }

    // Shreds the plaintext root key and deletes the downloads. The list of skipped backups stays for the next run.
    public void DeleteDownloads()
    {
        if (!Directory.Exists(folder))
        {
            return;
        }

        ShredRootKey();
        Array.ForEach([.. Directory.GetFiles(folder).Except([SkippedFile])], File.Delete);
        if (!File.Exists(SkippedFile))
        {
            Directory.Delete(folder);
        }
    }
}
