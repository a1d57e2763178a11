using Strongroom.Deployment.Backups.Catalog;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>DIR/backup-keys: copies of the root keys that open the backups of the CloudHSM API.</summary>
/// <remarks>The copies outlive their HSMs. An HSM with a passphrase has no such key.</remarks>
public sealed class RootKeyCopies(Layout layout)
{
    public string FileOf(string hsm) => layout.RootKeyCopy(hsm);

    /// <summary>Copies the HSMs' root keys. Call it before a backup, because the backup may outlive its HSM.</summary>
    public void CopyKeys(IEnumerable<HsmRecord> hsms)
    {
        foreach (var hsm in hsms.Select(hsm => hsm.Id).Where(hsm => File.Exists(layout.RootKey(hsm)) && !File.Exists(FileOf(hsm.Value))))
        {
            Directory.CreateDirectory(layout.BackupKeys, PrivateFile.OwnerOnlyDirectory);
            using var rootKey = new ClearedBytes(File.ReadAllBytes(layout.RootKey(hsm)));
            DurableFile.Replace(FileOf(hsm.Value), rootKey.Bytes.Span, PrivateFile.OwnerOnly);
        }
    }

    /// <summary>Before HSMs are deleted, copies the keys of those that have backups in a region.</summary>
    /// <remarks>This is needed for backups that a person or an earlier release has copied there.</remarks>
    public void CopyUsedKeys(IEnumerable<HsmRecord> hsms) => CopyKeysUsedIn(layout.Regions, hsms);

    /// <summary>Copies the keys of the HSMs that have made the backups in a folder.</summary>
    internal void CopyKeysUsedIn(string folder, IEnumerable<HsmRecord> hsms)
    {
        if (Directory.Exists(folder))
        {
            var hsmsWithBackups = ReadBackupsBelow(folder).Select(backup => backup?.Hsm).ToHashSet();
            CopyKeys(hsms.Where(hsm => hsmsWithBackups.Contains(hsm.Hsm)));
        }
    }

    /// <summary>Saves the root key of another machine's HSM, unless a copy exists.</summary>
    /// <param name="rootKey">The key from a backup's manifest.</param>
    internal void Add(string hsm, byte[] rootKey)
    {
        if (!File.Exists(FileOf(hsm)))
        {
            Directory.CreateDirectory(layout.BackupKeys, PrivateFile.OwnerOnlyDirectory);
            DurableFile.Replace(FileOf(hsm), rootKey, PrivateFile.OwnerOnly);
        }
    }

    internal async Task<byte[]?> ReadAsync(string hsm, CancellationToken cancel) =>
        File.Exists(FileOf(hsm)) ? await File.ReadAllBytesAsync(FileOf(hsm), cancel) : null;

    // Shreds the root key copies that are no longer needed. A key is kept while its HSM or any of its backups exists,
    // because a backup can't be opened without it.
    internal void DeleteUnused(IEnumerable<BackupEntry> keptBackups)
    {
        if (!Directory.Exists(layout.BackupKeys) || !Directory.Exists(layout.Regions))
        {
            return;
        }

        var backups = new[] { layout.Regions, layout.Backups }.Where(Directory.Exists).SelectMany(ReadBackupsBelow).ToArray();
        if (backups.Contains(null))
        {
            return; // A file that can't be read may need any of the keys.
        }

        var usedKeyFiles = backups
            .Select(backup => backup!.Hsm)
            .Concat(DeploymentFile.Read(layout).Hsms.Select(hsm => hsm.Hsm))
            .Concat(keptBackups.Select(backup => backup.Hsm).OfType<string>())
            .Select(FileOf)
            .ToHashSet();
        foreach (var key in Directory.GetFiles(layout.BackupKeys).Where(key => !usedKeyFiles.Contains(key)))
        {
            PrivateFile.Shred(key);
        }
    }

    private static IEnumerable<BackupFile?> ReadBackupsBelow(string folder) =>
        Directory.GetFiles(folder, "*.backup", SearchOption.AllDirectories).Select(BackupFile.ReadOrNull);
}
