using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Backups.Retention;

/// <summary>
/// Deletes the backups that a deployment may not delete itself. This runs elsewhere, with other credentials. A thief on one of the deployment's machines can
/// write any manifest and any notice, even a manifest that makes junk look like the newest backup. The thief can't
/// change the repository's own dates, so every rule that protects a backup uses these.
/// </summary>
/// <param name="keptDays">No regular backup that is younger is deleted.</param>
public sealed class RepositoryExpiry(RegionRecord settings, int keptDays, IProgress<ProgressReport> progress, TimeProvider time)
{
    /// <summary>The cluster whose last backups may be deleted too; null if there is none.</summary>
    public string? IncludingLastOf { get; init; }

    private static readonly TimeSpan ExtraRetention = TimeSpan.FromDays(1);

    /// <returns>The number of backups that are due, but that the credentials may not delete. Locked backups do not count.</returns>
    public async Task<int> RunAsync(bool isDryRun, CancellationToken cancel)
    {
        LostBackups.RequireValidKeptDays(keptDays);
        try
        {
            using var repository = BackupRepositories.Open(settings);
            return await RunAsync(repository, isDryRun, cancel);
        }
        catch (IOException failed)
        {
            throw new RefusalException($"The backup repository can't be used: {failed.Message}", inner: failed);
        }
    }

    private async Task<int> RunAsync(IBackupRepository repository, bool isDryRun, CancellationToken cancel)
    {
        var files = await repository.ListAsync(withVersions: true, cancel);
        var listed = await ListedBackup.ListAsync(repository, files, cancel);
        var versions = Notices.KeepNewestNotices(files).ToLookup(file => file.Name);

        if (IncludingLastOf is { } cluster && listed is not [] && !listed.Any(backup => backup.IsUnread || backup.Entry?.Content == cluster))
        {
            throw new RefusalException($"{settings.Store} has no backup of {cluster}.", "`strongroom backup list` shows the clusters.");
        }

        // "Now" is never later than the repository's newest file, in case this machine's clock is ahead.
        var lastWrite = files.Select(file => file.Written).DefaultIfEmpty().Max();
        var now = lastWrite < time.GetUtcNow() ? lastWrite : time.GetUtcNow();
        var due = listed.Where(backup => !backup.IsUnread && IsDue(backup)).ToArray();
        var announced = listed.Where(backup => AgeOfNotice(backup, Notices.Deleting) is not null);
        var tooYoungCount = announced.Count(backup => AgeOf(backup).TotalDays < keptDays);
        if (tooYoungCount > 0)
        {
            progress.Warning(
                $"The deletion of {tooYoungCount} of the backups is announced, "
                    + $"but they stay until they are {Plural.Of(keptDays, "day")} old. "
                    + "If nobody has asked for that, a machine may be compromised."
            );
        }

        var dueClusters = due.Select(backup => backup.Entry?.Content);
        var ofSameClusters = listed.Where(backup => dueClusters.Contains(backup.Entry?.Content));
        var lastWhole = await FindLastWholeAsync(repository, ofSameClusters, cancel);
        var deleted = 0;
        var refused = 0;
        foreach (var backup in due)
        {
            if (lastWhole.Contains(backup) && backup.Entry!.Content != IncludingLastOf)
            {
                progress.Line(
                    $"{backup.Id} stays, because it is the last whole backup of {backup.Entry!.Content} with these parts. To give it up, add --including-last-of {backup.Entry.Content}."
                );
            }
            else if (MayBeReplacedByJunk(backup))
            {
                progress.Line(
                    $"{backup.Id} stays, because its deletion was announced early, "
                        + $"and no backup of its cluster has arrived {Plural.Of(keptDays, "day")} after it. "
                        + $"To give it up, add --including-last-of {backup.Entry!.Content}."
                );
            }
            else if (isDryRun)
            {
                progress.Line($"{backup.Id} would be deleted.");
            }
            else
            {
                var refusal = await TryDeleteAsync(repository, ListNamesToDelete(backup, files), cancel);
                if (refusal is null)
                {
                    progress.Line($"{backup.Id} is deleted.");
                    deleted++;
                }
                else if (refusal.IsLocked)
                {
                    progress.Line($"{backup.Id} stays until its object lock ends.");
                }
                else
                {
                    progress.Line($"{backup.Id} stays: {refusal.Message.TrimEnd('.')}.");
                    refused++;
                }
            }
        }

        if (!isDryRun)
        {
            await DeleteLeftOversAsync(repository, files, listed, now, cancel);
        }

        ListedBackup.RequireComplete(listed, settings.Store);
        var summary = isDryRun ? "nothing was deleted" : $"deleted {deleted} of {listed.Length} backups in {settings.Store}";
        if (refused == 0)
        {
            progress.Done(summary);
        }
        else
        {
            progress.Line(summary);
        }

        return refused;

        bool IsDue(ListedBackup backup)
        {
            var isOld = AgeOf(backup).TotalDays >= keptDays;
            var isExpired = isOld && HasNoticeSince(Notices.Deleting, DeletionNotices.Period);
            var isReplaceable = backup.Entry?.IsExtra ?? isOld;
            return isExpired || (isReplaceable && HasNoticeSince(Notices.Replaced, ExtraRetention));

            bool HasNoticeSince(string ending, TimeSpan period) => AgeOfNotice(backup, ending)?.TotalDays >= Math.Min(keptDays, period.Days);
        }

        // A thief can announce deletions early, forge a newest backup, and then destroy the site. A backup that
        // arrives keptDays later rules that out, because the thief can't add files once the credentials are replaced.
        bool MayBeReplacedByJunk(ListedBackup backup) =>
            backup is { Entry: { } entry, Arrived: { } arrived }
            && entry.Content != IncludingLastOf
            && !entry.IsExtra
            && keptDays > 0
            && WasAnnouncedEarly(backup)
            && !listed.Any(later => later.Entry?.Content == entry.Content && later.Arrived >= arrived.AddDays(keptDays));

        bool WasAnnouncedEarly(ListedBackup backup) =>
            AgeOfNotice(backup, Notices.Deleting) is { } noticeAge && (AgeOf(backup) - noticeAge).TotalDays < keptDays;

        TimeSpan AgeOf(ListedBackup backup) => now - versions[backup.Id + RegionUpload.Ending].Select(file => file.Written).DefaultIfEmpty().Min();

        TimeSpan? AgeOfNotice(ListedBackup backup, string ending) =>
            now - versions[backup.Id + ending].FirstOrDefault(file => file is { Version: null, Bytes: 0 })?.Written;
    }

    // Lists a backup's files in the order of deletion. The notices go last, so that the next run can finish the job.
    private static string[] ListNamesToDelete(ListedBackup backup, IReadOnlyList<StoredFile> files)
    {
        string[] endings = [BackupManifest.Ending, RegionUpload.Ending, .. Notices.Endings];
        var byName = files.OrderBy(file => file.Written).ToLookup(file => Notices.OriginalNameOf(file.Name), file => file.Name);
        return [.. endings.SelectMany(ending => byName[backup.Id + ending]).Distinct()];
    }

    // Deletes leftovers that are a day old: the files of write tests, and the notices of deleted backups.
    private static async Task DeleteLeftOversAsync(
        IBackupRepository repository,
        IEnumerable<StoredFile> files,
        ListedBackup[] listed,
        DateTimeOffset now,
        CancellationToken cancel
    )
    {
        var ids = listed.Select(backup => backup.Id).ToHashSet();
        var leftOvers = files.GroupBy(file => file.Name).Where(group => IsLeftOver(Notices.OriginalNameOf(group.Key), ids));
        bool IsOld(StoredFile file) => now - file.Written >= ExtraRetention;
        foreach (var leftOver in leftOvers.Where(versions => versions.All(IsOld)))
        {
            await TryDeleteAsync(repository, [leftOver.Key], cancel);
        }
    }

    private static bool IsLeftOver(string name, HashSet<string> backupIds)
    {
        var id = Path.GetFileNameWithoutExtension(name);
        var isNotice = Notices.Endings.Contains(Path.GetExtension(name)) && ResourceName.IsValid(id, "backup-");
        return ResourceName.IsValid(name, "probe-") || (isNotice && !backupIds.Contains(id));
    }

    // Returns each cluster's newest intact backup. Also returns older ones with parts that the newer ones lack.
    // A backup never replaces one that arrived later, because a forged manifest can claim to be the newest.
    private static async Task<HashSet<ListedBackup>> FindLastWholeAsync(
        IBackupRepository repository,
        IEnumerable<ListedBackup> listed,
        CancellationToken cancel
    )
    {
        var lastWhole = new HashSet<ListedBackup>();
        foreach (var backup in listed.Where(backup => backup.Fault is null))
        {
            if (lastWhole.Any(newer => Replaces(newer, backup)))
            {
                continue;
            }

            var hash = await repository.HashAsync(backup.Files[0].Name, backup.Files[0].Version, Stream.Null, cancel);
            if (backup.Entry!.MatchesHash(hash))
            {
                lastWhole.Add(backup);
            }
        }

        return lastWhole;

        static bool Replaces(ListedBackup newer, ListedBackup older) =>
            newer.Entry!.Content == older.Entry!.Content
            && newer.Arrived >= older.Arrived
            && (newer.Entry.HasKms == true || older.Entry.HasKms == false)
            && !newer.Entry.HasMoreUnusableKeysThan(older.Entry);
    }

    // Deletes the files in order. Returns the first refusal, or null if all are deleted.
    private static async Task<DeletionRefusedException?> TryDeleteAsync(IBackupRepository repository, string[] names, CancellationToken cancel)
    {
        try
        {
            foreach (var name in names)
            {
                await repository.DeleteAsync(name, cancel);
            }

            return null;
        }
        catch (DeletionRefusedException refusal)
        {
            return refusal;
        }
    }
}
