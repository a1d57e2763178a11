using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Stores;

namespace Strongroom.Deployment.Regions;

/// <summary>
/// Deletes the backups that a deployment may not delete itself. This runs elsewhere, with other credentials, and does not trust the deployment: a thief on
/// one of its machines can write any card and any notice. So it also goes by the store's own dates, which the thief can't change.
/// </summary>
/// <param name="keptDays">No regular backup that is younger is deleted.</param>
public sealed class StoreExpiry(RegionRecord settings, int keptDays, IProgress<ProgressReport> progress, TimeProvider time)
{
    /// <summary>The shortest retention and the 7 days of a pending deletion. So this default delays no backup that simply expires.</summary>
    public const int DefaultKeptDays = 14;

    private static readonly TimeSpan ExtraKept = TimeSpan.FromDays(1);

    /// <param name="isDryRun">Whether only to report what would be deleted.</param>
    /// <returns>The number of backups that are due, but that the store still keeps.</returns>
    public async Task<int> RunAsync(bool isDryRun, CancellationToken cancel)
    {
        if (keptDays is < 0 or > 3650)
        {
            throw new RefusalException($"Backups can be kept for 0 to 3650 days, not for {keptDays}.");
        }

        try
        {
            using var store = RegionFiles.Open(settings);
            return await RunAsync(store, isDryRun, cancel);
        }
        catch (IOException failed)
        {
            throw new DeploymentException($"The store can't be used: {failed.Message}", inner: failed);
        }
    }

    private async Task<int> RunAsync(IRegionStore store, bool isDryRun, CancellationToken cancel)
    {
        var files = await store.ListAsync(withVersions: true, cancel);
        var (listed, versions) = (await ListedBackup.ListAsync(store, files, cancel), files.ToLookup(file => file.Name));

        // If this machine's clock is ahead, the store's newest file limits it.
        var now = files.Select(file => file.Written).DefaultIfEmpty().Max() is var newest && newest < time.GetUtcNow() ? newest : time.GetUtcNow();
        var due = listed.Where(IsDue).ToArray();
        var last = await FindLastAsync(store, listed.Where(backup => due.Any(one => one.Entry?.Content == backup.Entry?.Content)), cancel);
        var (deleted, refused) = (0, 0);
        foreach (var backup in due)
        {
            if (last.Contains(backup))
            {
                progress.Line($"{backup.Id} stays, because it is the last whole backup of {backup.Entry!.Content} with these parts.");
            }
            else if (isDryRun)
            {
                progress.Line($"{backup.Id} would be deleted.");
            }
            else if (await TryDeleteAsync(store, [.. Endings.Select(ending => backup.Id + ending).Where(versions.Contains)], cancel))
            {
                progress.Line($"{backup.Id} is deleted.");
                deleted++;
            }
            else
            {
                refused++;
            }
        }

        // These are left by probes, and by deployments whose deletion was interrupted or has nothing left to delete.
        var ids = listed.Select(backup => backup.Id).ToHashSet();
        foreach (var left in versions.Where(all => !isDryRun && IsLeftOver(all.Key, ids) && all.All(file => now - file.Written >= ExtraKept)))
        {
            await TryDeleteAsync(store, [left.Key], cancel);
        }

        progress.Done(isDryRun ? "nothing was deleted" : $"deleted {deleted} of {listed.Length} backups in {settings.Store}");
        return refused;

        bool IsDue(ListedBackup backup)
        {
            var notice = versions[backup.Id + Notices.Deleting].FirstOrDefault(file => file is { Version: null, Bytes: 0 });
            var stored = versions[backup.Id + RegionUpload.Ending].Select(file => file.Written).DefaultIfEmpty().Min();
            var kept = TimeSpan.FromDays(backup.Entry is { IsExtra: true } ? Math.Min(keptDays, ExtraKept.Days) : keptDays);
            return now - stored >= kept && now - notice?.Written >= (kept < DeletionNotices.Period ? kept : DeletionNotices.Period);
        }
    }

    // The notice goes last, so that an interrupted run continues.
    private static string[] Endings => [StoredBackupCard.Ending, RegionUpload.Ending, ExpiryRequest.Ending, Notices.Deleting];

    private static bool IsLeftOver(string name, HashSet<string> backups) =>
        ResourceName.IsOf(name, "probe-")
        || (
            Path.GetExtension(name) is Notices.Deleting or ExpiryRequest.Ending
            && Path.GetFileNameWithoutExtension(name) is var id
            && ResourceName.IsOf(id, "backup-")
            && !backups.Contains(id)
        );

    // For each cluster: the newest backup that is whole, and the newest whole one with the KMS.
    private static async Task<HashSet<ListedBackup>> FindLastAsync(IRegionStore store, IEnumerable<ListedBackup> listed, CancellationToken cancel)
    {
        var last = new HashSet<ListedBackup>();
        foreach (var backup in listed.Where(backup => backup.Fault is null))
        {
            var isReplaced = last.Any(newer => newer.Entry!.Content == backup.Entry!.Content && (newer.Entry.HasKms == true || backup.Entry.HasKms == false));
            if (
                !isReplaced
                && await store.HashAsync(backup.Files[0].Name, backup.Files[0].Version, Stream.Null, cancel) is var hash
                && hash == (backup.Entry!.Sha256 ?? hash)
            )
            {
                last.Add(backup);
            }
        }

        return last;
    }

    private async Task<bool> TryDeleteAsync(IRegionStore store, string[] names, CancellationToken cancel)
    {
        try
        {
            foreach (var name in names)
            {
                await store.DeleteAsync(name, cancel);
            }

            return true;
        }
        catch (DeletionRefusedException refusal)
        {
            progress.Warning(refusal.Message);
            return false;
        }
    }
}
