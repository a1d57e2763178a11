using Strongroom.Deployment.Api.Records;
using Strongroom.Deployment.Backups;

namespace Strongroom.Deployment.Regions;

/// <summary>
/// Writes and deletes a backup in a region's store. A backup's card is written last and deleted first, so a backup without a card is from an interrupted step.
/// </summary>
internal static class RegionUpload
{
    public const string Ending = ".backup";

    public static async Task PutAsync(Layout layout, IRegionStore store, BackupEntry backup, string file, CancellationToken cancel)
    {
        await store.PutAsync(backup.Backup + Ending, file, cancel);
        var copy = new RootKeyCopies(layout).FileOf(backup.Hsm!);
        var rootKey =
            File.Exists(copy) && BackupFile.ReadOrNull(file) is null or { RootOfTrust: Hsms.RootsOfTrust.InFile }
                ? await File.ReadAllBytesAsync(copy, cancel)
                : null;
        var card = file + ".card";
        DurableFile.Replace(card, StoredBackupCard.Write(backup, rootKey, new RegionFiles(layout).ReadKey(backup.Region)), PrivateFile.OwnerOnly);
        await store.PutAsync(backup.Backup + StoredBackupCard.Ending, card, cancel);
        File.Delete(card);
    }

    public static async Task DeleteAsync(IRegionStore store, string backup, CancellationToken cancel)
    {
        await store.DeleteAsync(backup + StoredBackupCard.Ending, cancel);
        await store.DeleteAsync(backup + Ending, cancel);
    }

    /// <summary>Whether the names of a store's files include a backup and its card.</summary>
    public static bool IsListed(IReadOnlySet<string> names, BackupEntry backup) =>
        names.Contains(backup.Backup + Ending) && names.Contains(backup.Backup + StoredBackupCard.Ending);
}
