using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Strongroom.CloudHsmApi.Work;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Files;

namespace Strongroom.CloudHsmApi.Backups.Schedule;

/// <summary>Moves backups to the backup repository, and adds the backups that other deployments have put there to the API's records.</summary>
/// <param name="account">The account that owns backups of other deployments.</param>
internal sealed class RegionSteps(ApiFile records, IBackupFiles files, string account, TimeProvider time, PassedTime passed, ILogger log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    // When each region's repository was last used, and its version at that time.
    private readonly ConcurrentDictionary<string, long> _lastUsed = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, string> _versions = new(StringComparer.Ordinal);

    // Separate from the troubles of other steps, because a new backup or a new repository ends the pause after a failure.
    private readonly Troubles _troubles = new(time);

    public Func<CancellationToken, Task>? FindNextStep(string region) => IsDue(region) ? cancel => SyncRepositoryAsync(region, cancel) : null;

    public void ScheduleRepositorySync(BackupEntry backup) => _lastUsed.TryRemove(files.RepositoryOf(backup) ?? "", out _);

    private bool IsDue(string region)
    {
        bool HasRepositoryChanged() => _versions.GetValueOrDefault(region) != files.ReadRepositoryVersion(region);
        if (!_lastUsed.TryGetValue(region, out var last) || HasRepositoryChanged())
        {
            return true;
        }

        return _troubles.FindLastFailure(region) is null ? time.GetElapsedTime(last) >= Interval : _troubles.MayTry(region);
    }

    private async Task SyncRepositoryAsync(string region, CancellationToken cancel)
    {
        var version = files.ReadRepositoryVersion(region);
        var hasRepositoryChanged = _versions.GetOrAdd(region, version) != version;
        if (hasRepositoryChanged)
        {
            ForgetChecks(region);
        }

        _lastUsed[region] = time.GetTimestamp();
        _versions[region] = version;
        BackupEntry[] inRepository = [.. records.Current.Backups.Where(backup => files.RepositoryOf(backup) == region)];
        RegionSnapshot snapshot;
        try
        {
            snapshot = await files.StoreAsync(region, records, time.GetUtcNow(), cancel);
        }
        catch (Exception error) when (!cancel.IsCancellationRequested)
        {
            log.StepFailed(region, error.Message);
            _troubles.Add(region, error.Message);
            var waitingForUpload = inRepository.Where(files.IsWaiting).Select(backup => backup.Backup);
            RecordFault(region, new RepositoryFault(region, error.Message, [.. waitingForUpload]));
            return;
        }

        _troubles.Forget(region);
        RecordFault(region, fault: null);
        if (snapshot.Found.Length > 0 || snapshot.Gone.Length > 0)
        {
            var found = snapshot.Found.Select(backup => backup with { Account = account });
            records.Change(record =>
            {
                var remaining = record.Backups.Where(backup => !snapshot.Gone.Contains(backup.Backup));
                var knownIds = record.Backups.Select(backup => backup.Backup).ToHashSet();
                var added = found.Where(backup => !knownIds.Contains(backup.Backup));
                return record with { Backups = [.. remaining, .. added] };
            });
        }

        if (snapshot.Unreadable.Length > 0)
        {
            log.StepFailed(region, snapshot.Unreadable);
        }

        foreach (var lost in await files.DeleteLostAsync(region, records.Current, passed, cancel))
        {
            records.Change(record => record.WithoutBackup(lost));
            log.BackupDeleted(lost, "`strongroom backup repository expire` has declared its deployment lost");
        }
    }

    // Marks the region's backups as unchecked, so that the next sync verifies the newest ones again.
    private void ForgetChecks(string region) =>
        records.Change(record =>
            record
                .Backups.Where(backup => backup is { IsForeign: false, Damage: null } && files.RepositoryOf(backup) == region)
                .Aggregate(record, (all, backup) => all.WithBackup(backup.Backup, entry => entry with { Checked = null }))
        );

    // Stores the region's fault in the API's record, where commands read it. Null removes it.
    private void RecordFault(string region, RepositoryFault? fault) =>
        records.Change(record =>
        {
            var faults = record.StoreFaults ?? [];
            var others = faults.Where(known => known.Region != region).ToArray();
            if (fault is not null)
            {
                return record with { StoreFaults = [.. others, fault] };
            }

            var hadFault = others.Length < faults.Length;
            return hadFault ? record with { StoreFaults = others } : record;
        });
}
