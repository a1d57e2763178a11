using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Deployment.Backups.Uploads;

/// <summary>Writes and deletes a backup in a repository.</summary>
/// <remarks>The manifest is written last and deleted first, so a backup without one is from an interrupted step.</remarks>
internal static class RegionUpload
{
    public const string Ending = ".backup";

    /// <returns>The backup's entry with the size and hash of what was read back.</returns>
    public static async Task<BackupEntry> PutAsync(
        Layout layout,
        IBackupRepository repository,
        byte[] regionKey,
        BackupEntry backup,
        string file,
        CancellationToken cancel
    )
    {
        await using var content = BackupFile.OpenContent(file);
        var bytes = content.Length;
        var sha256 = await repository.UploadAsync(backup.Backup + Ending, content, cancel);
        var stored = backup with { Bytes = bytes, Sha256 = sha256 };
        var rootOfTrust = BackupFile.ReadOrNull(file)?.RootOfTrust;
        var rootKey = rootOfTrust is null or RootsOfTrust.InFile ? await new RootKeyCopies(layout).ReadAsync(backup.Hsm!, cancel) : null;
        using var clearedKey = new ClearedBytes(rootKey);
        var manifest = BackupManifest.Of(stored, rootKey, regionKey) with
        {
            RootOfTrust = rootOfTrust,
            Shares = BackupShares.Read(file),
            IdentityCa = IdentityCaId.OfHsm(layout, backup.Hsm),
        };
        try
        {
            await repository.UploadAsync(backup.Backup + BackupManifest.Ending, manifest.ToJson(), cancel);
        }
        catch (OverwriteRefusedException)
        {
            // An interrupted attempt has left a manifest. It has another nonce, so compare its fields instead.
            var earlier = await BackupManifest.ReadAsync(repository, backup.Backup, cancel);
            var isSame = earlier.Backup.Sha256 == stored.Sha256 && earlier.RegionKeyId == manifest.RegionKeyId;
            var isUsable = isSame && (rootKey is null || earlier.CheckRootKey(regionKey));
            if (!isUsable)
            {
                throw;
            }
        }

        return stored;
    }

    /// <exception cref="DeletionRefusedException">The repository keeps the backup. A notice then lets <c>strongroom backup prune</c> delete it.</exception>
    public static async Task DeleteAsync(IBackupRepository repository, string backup, CancellationToken cancel, string ending = Notices.Deleting)
    {
        var notice = backup + ending;
        try
        {
            await repository.DeleteAsync(backup + BackupManifest.Ending, cancel);
            await repository.DeleteAsync(backup + Ending, cancel);
        }
        catch (DeletionRefusedException)
        {
            // Writing the notice again would restart its waiting period.
            if (!(await repository.ListByNameAsync(cancel)).HasNotice(notice))
            {
                await repository.AnnounceAsync(notice, cancel);
            }

            throw;
        }

        await repository.WithdrawAsync(notice, cancel);
    }

    /// <summary>The file name ending of the notice that is left if the repository refuses a deletion.</summary>
    public static string NoticeEndingOf(BackupEntry backup) => backup is { IsExtra: true, State: BackupState.Ready } ? Notices.Replaced : Notices.Deleting;

    public static bool IsListed(IReadOnlyDictionary<string, StoredFile> files, BackupEntry backup) =>
        files.ContainsKey(backup.Backup + Ending) && files.ContainsKey(backup.Backup + BackupManifest.Ending);

    /// <summary>Returns the ids of the backups that have a file with this ending.</summary>
    public static IEnumerable<string> IdsIn(IEnumerable<StoredFile> files, string ending) =>
        files
            .Select(file => file.Name)
            .Where(name => name.EndsWith(ending, StringComparison.Ordinal))
            .Select(name => name[..^ending.Length])
            .Where(id => ResourceName.IsValid(id, "backup-"))
            .Distinct();
}
