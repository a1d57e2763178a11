using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Uploads;

/// <summary>Every minute, the servers upload new backups, check the stored ones, and find those of other machines.</summary>
/// <param name="name">The region that has the repository.</param>
internal sealed class RepositoryRound(Layout layout, ApiFile records, string name, IBackupRepository repository, DateTimeOffset now)
{
    // cloudhsm-api.json stores this text, and it also serves as the code of this damage. So it must not change.
    private const string WrongSize = "its size has changed";

    // Anybody who can write to the repository can add manifests. With these limits, they can't make cloudhsm-api.json too large to read.
    private const int MaxForeign = 5000;
    private const int MaxEntryBytes = 8 << 10;

    private static readonly TimeSpan DamagedReadInterval = TimeSpan.FromHours(1);
    private static readonly TimeSpan DeleteAgainAfter = TimeSpan.FromDays(1);

    private readonly RegionFiles _regions = new(layout);
    private readonly byte[] _key = new RegionFiles(layout).ReadKey(name);

    private BackupEntry[] BackupsOfRepository => [.. records.Current.Backups.Where(backup => _regions.FindRepositoryRegion(backup) == name)];

    /// <param name="settings">The settings with which the repository was opened.</param>
    public async Task<RegionSnapshot> RunAsync(RegionRecord settings, CancellationToken cancel)
    {
        var ready = BackupsOfRepository.Where(backup => backup is { State: BackupState.Ready, IsDeleted: false });
        foreach (var backup in ready.Where(_regions.AwaitsUpload).Reverse())
        {
            await UploadAsync(settings, backup, cancel);
        }

        var copyFailure = await CopyFromFormerRepositoriesAsync(settings, cancel);
        var stored = BackupsOfRepository.Where(backup => backup.State != BackupState.Creating && !_regions.HasFileOf(backup)).ToArray();
        var files = await repository.ListByNameAsync(cancel);
        ChangeEach(stored.Where(backup => !backup.IsForeign), entry => CompareWithFiles(entry, files));
        await LostBackups.WithdrawOwnNoticesAsync(repository, files, stored, cancel);
        foreach (var backup in stored)
        {
            await DeletionNotices.UpdateAsync(records, repository, files, backup, now, cancel);
        }

        await ReadBackNewestAsync(cancel);
        RetryRefusedDeletions(stored, files);
        var (found, unreadable) = await FindForeignBackupsAsync(settings, files, cancel);
        bool IsKnown(string id) => files.ContainsKey(id + RegionUpload.Ending) || records.Current.Backups.Any(backup => backup.Backup == id);
        await new FormerRepositories(layout, name).ExpireAsync(IsKnown, now, cancel);
        var withdrawn = stored.Where(backup => backup is { IsForeign: true, IsDeleted: false } && !IsAvailable(files, backup.Backup));
        return new RegionSnapshot(found, Gone: [.. withdrawn.Select(backup => backup.Backup)], copyFailure ?? unreadable);
    }

    private static bool IsAvailable(Dictionary<string, StoredFile> files, string id) =>
        files.ContainsKey(id + BackupManifest.Ending) && !files.HasNotice(id + Notices.Replaced);

    // Updates IsMissing and the damage "wrong size" from a listing. If the size is right again, a new check is due.
    private static BackupEntry CompareWithFiles(BackupEntry entry, Dictionary<string, StoredFile> files)
    {
        var hasWrongSize = entry.Bytes > 0 && files.GetValueOrDefault(entry.Backup + RegionUpload.Ending) is { } file && file.Bytes != entry.Bytes;
        var mustBeListed = entry is { State: BackupState.Ready, IsDeleted: false };
        var compared = entry with { IsMissing = mustBeListed && !RegionUpload.IsListed(files, entry) };
        if (hasWrongSize)
        {
            return compared with { Damage = WrongSize };
        }

        return entry.Damage == WrongSize ? compared with { Damage = null, Checked = null } : compared;
    }

    // Changes several backups with a single write of the API's file.
    private void ChangeEach(IEnumerable<BackupEntry> backups, Func<BackupEntry, BackupEntry> change) =>
        records.Change(record => backups.Aggregate(record, (changed, backup) => changed.WithBackup(backup.Backup, change)));

    private async Task UploadAsync(RegionRecord settings, BackupEntry backup, CancellationToken cancel)
    {
        var stored = await RegionUpload.PutAsync(layout, repository, _key, backup, _regions.FileOf(backup), cancel);

        // Record the upload only if the repository's settings are unchanged. Otherwise the next round uploads again.
        if (_regions.Read(name) == settings)
        {
            records.ChangeBackup(backup.Backup, entry =>
                entry with
                {
                    Store = name,
                    Bytes = stored.Bytes,
                    Sha256 = stored.Sha256,
                    Checked = now,
                    Damage = null,
                    IsMissing = false,
                }
            );
            _regions.DeleteFileOf(backup);
        }
    }

    // Returns why backups were not copied, or null. It does not throw, so that the rest of the round still runs.
    private async Task<string?> CopyFromFormerRepositoriesAsync(RegionRecord settings, CancellationToken cancel)
    {
        try
        {
            if (new FormerRepositoryFiles(layout, name).Pending is not [])
            {
                await new FormerRepositories(layout, name).CopyToAsync(settings, cancel);
            }

            return null;
        }
        catch (Exception failed) when (failed is RefusalException or IOException)
        {
            return failed.Message;
        }
    }

    // Downloads and checks the newest backups until no check is due. If one is damaged, the one before it becomes due.
    // The loop ends because each pass sets Checked.
    private async Task ReadBackNewestAsync(CancellationToken cancel)
    {
        while (ReadBack.Newest(records.Current, _regions).FirstOrDefault(IsDue) is { } backup)
        {
            var damage = await ReadBack.FindDamageAsync(repository, backup, _key, cancel);
            records.ChangeBackup(backup.Backup, entry => entry with { Checked = now, Damage = damage });
        }

        bool IsDue(BackupEntry backup)
        {
            var interval = backup.Damage is null ? ReadBack.Interval : DamagedReadInterval;
            var isCheckedRecently = backup.Checked is { } lastCheck && (now - lastCheck).Duration() < interval;
            return _regions.FindRepositoryRegion(backup) == name && backup.Damage != WrongSize && !isCheckedRecently;
        }
    }

    // Clears Refused, so that the deletion is tried again. This is done for:
    // - each backup whose deletion notice is gone, because `strongroom backup prune` deletes the notice last;
    // - one overdue backup per round, because nothing reports the end of an object lock.
    private void RetryRefusedDeletions(BackupEntry[] stored, Dictionary<string, StoredFile> files)
    {
        var refused = stored.Where(backup => backup.Refused is not null).ToArray();
        var unannounced = refused.Where(backup => !files.HasNotice(backup.Backup + RegionUpload.NoticeEndingOf(backup)));
        var overdue = refused.Where(backup => (now - backup.Refused!.Value).Duration() > DeleteAgainAfter);
        ChangeEach(unannounced.Concat(overdue.OrderBy(backup => backup.Refused).Take(1)), entry => entry with { Refused = null });
    }

    private async Task<(BackupEntry[] Found, string Unreadable)> FindForeignBackupsAsync(
        RegionRecord settings,
        Dictionary<string, StoredFile> files,
        CancellationToken cancel
    )
    {
        var found = new List<BackupEntry>();
        var unreadable = "";
        var room = MaxForeign - records.Current.Backups.Count(backup => backup.IsForeign);
        var ids = RegionUpload.IdsIn(files.Values.OrderBy(file => file.Written), BackupManifest.Ending);
        var knownIds = records.Current.Backups.Select(backup => backup.Backup);
        foreach (var id in ids.Except(knownIds).Where(id => IsAvailable(files, id)))
        {
            if (found.Count >= room)
            {
                return ([.. found], $"{settings.Store} has more than {MaxForeign} backups of other machines. The API lists no further ones");
            }

            try
            {
                found.Add(await ReadForeignAsync(settings, id, files.HasNotice(id + Notices.Deleting), cancel));
            }
            catch (IOException refusal)
            {
                unreadable = $"{id} in {settings.Store} can't be used: {refusal.Message}";
            }
        }

        return ([.. found], unreadable);
    }

    // Returns the entry for a backup that another machine has stored. It is listed in the repository's region.
    // But a backup of this deployment's cluster keeps its own region, if that region uses this repository.
    private async Task<BackupEntry> ReadForeignAsync(RegionRecord settings, string id, bool isAnnounced, CancellationToken cancel)
    {
        var manifest = await BackupManifest.ReadAsync(repository, id, cancel);
        var backup = manifest.Backup with { Policy = null, PolicyIds = null };
        backup = SizeOf(backup) > MaxEntryBytes ? backup with { Tags = [] } : backup;
        if (SizeOf(backup) > MaxEntryBytes)
        {
            throw new IOException("its card is too large");
        }

        var usesThisRepository = _regions.ReadTarget(backup.Region) is { } target && (target.Store, target.S3Endpoint) == (settings.Store, settings.S3Endpoint);
        var keepsRegion = usesThisRepository && records.Current.Find(backup.Content) is { Deleted: null };
        if (manifest.OpenRootKey(_key) is { } rootKey)
        {
            using var clearedKey = new ClearedBytes(rootKey);
            new RootKeyCopies(layout).Add(backup.Hsm!, rootKey);
        }

        return backup with
        {
            Region = keepsRegion ? backup.Region : name,
            Store = keepsRegion ? _regions.FindTargetRegion(backup.Region) : name,
            IsForeign = true,
            State = isAnnounced ? BackupState.PendingDeletion : BackupState.Ready,
            Deletion = isAnnounced ? now + DeletionNotices.Period : null,
            DeletionCause = DeletionCause.Announced,
            IsAnnounced = isAnnounced,
            IsDeleted = false,
            Refused = null,
            IsMissing = false,
            Checked = null,
            Damage = null,
            Sharing = new(),
        };

        static int SizeOf(BackupEntry entry) => new BackupManifest(BackupManifest.CurrentFormat, entry, RootKey: null).ToJson().Length;
    }
}
