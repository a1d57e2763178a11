using Strongroom.CloudHsmApi.Tags;
using Strongroom.CloudHsmApi.Work;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Backups.Uploads;

namespace Strongroom.CloudHsmApi.Backups;

/// <summary>The operations on backups. No operation creates a backup: as in AWS, backups are made automatically. See <see cref="Backups.Schedule.BackupSteps"/>.</summary>
internal sealed class BackupOperations(ApiFile records, IBackupFiles files, BackgroundWork work, TimeProvider time)
{
    private const int MaxListed = 50;

    public JsonObject Describe(AwsCall call)
    {
        var filters = Filters.Read(call.Input, "backupIds", "sourceBackupIds", "clusterIds", "states", "neverExpires");
        var isShared = call.Input.Flag("Shared");
        bool IsVisible(BackupEntry backup) =>
            isShared ? backup.Region == call.Region && SharedBackups.IsSharedWith(backup, call, SharedBackups.Describe) : backup.BelongsTo(call);
        var matches = records.Current.Backups.Where(backup =>
            IsVisible(backup)
            && filters.Matches("backupIds", backup.Backup)
            && filters.Matches("sourceBackupIds", backup.Origin?.Backup)
            && filters.Matches("clusterIds", backup.Origin is null ? backup.Content : null)
            && filters.Matches("states", BackupDocument.State(backup))
            && filters.Matches("neverExpires", backup.NeverExpires ? "true" : "false")
        );
        var isDescending = !call.Input.Flag("SortAscending");
        var page = ListPage.Of(matches, backup => ListPage.SortKeyByTime(backup.Created, backup.Backup), call, MaxListed, isDescending);
        var backups = Members.Array(page.Items.Select(BackupDocument.Write));
        return Members.Compact(new JsonObject { ["Backups"] = backups, ["NextToken"] = page.NextToken });
    }

    public async Task<JsonObject> DeleteAsync(AwsCall call, CancellationToken cancel)
    {
        var target = RequireState(records.Current.OwnBackup(call, call.Input.Text("BackupId")), BackupState.Ready);
        records.PermitDeletion(target.Content, $"{target.Backup} of {target.Created:u}: delete it in {DeletionNotices.Period.Days} days");
        var deletion = time.GetUtcNow() + DeletionNotices.Period;
        var answer = Change(call, backup =>
            RequireState(backup, BackupState.Ready) with
            {
                State = BackupState.PendingDeletion,
                Deletion = deletion,
                DeletionCause = DeletionCause.Asked,
            }
        );
        // If the notice can't be written now, the servers write it later. The waiting period begins only then.
        await UpdateNoticeAsync(call, cancel);
        return answer;
    }

    public async Task<JsonObject> RestoreAsync(AwsCall call, CancellationToken cancel)
    {
        var before = records.Current.OwnBackup(call, call.Input.Text("BackupId"));
        // A notice in the repository announces a deletion. Read it first, because another machine may have changed it.
        // Skip that if this machine has a change of its own that the notice does not show yet.
        var agreesWithNotice = before is { State: BackupState.Ready, IsAnnounced: false } or { State: BackupState.PendingDeletion, IsAnnounced: true };
        if (agreesWithNotice)
        {
            await UpdateNoticeAsync(call, cancel);
        }

        // A backup is ready but still announced if an earlier restore could not withdraw the notice. Allow a retry.
        var answer = Change(call, backup =>
        {
            var isRetry = backup is { State: BackupState.Ready, IsAnnounced: true };
            var entry = RequireState(backup, isRetry ? BackupState.Ready : BackupState.PendingDeletion);
            return entry with { State = BackupState.Ready, Deletion = null, Restored = time.GetUtcNow() };
        });
        var cause = await UpdateNoticeAsync(call, cancel);
        if (cause is not null && records.Current.OwnBackup(call, before.Backup).IsAnnounced)
        {
            throw new AwsException(
                AwsException.Unavailable,
                $"This machine keeps the backup, but could not withdraw the notice of its deletion from the repository: {cause} The servers keep trying."
            );
        }

        return answer;
    }

    public JsonObject ModifyAttributes(AwsCall call) =>
        Change(call, backup => RequireState(backup, BackupState.Ready) with { NeverExpires = call.Input.Flag("NeverExpires") });

    /// <summary>Any region can be the destination, because each region is only a directory of the deployment.</summary>
    public JsonObject CopyToRegion(AwsCall call)
    {
        var region = call.Input.Text("DestinationRegion");
        var tags = call.Input["TagList"] is null ? null : TagList.Read(call.Input);
        TagConditions.RequireTagPermission(call, tags, "backup");
        var now = time.GetUtcNow();
        BackupEntry? copy = null;
        records.Change(record =>
        {
            var source = RequireState(record.OwnBackup(call, call.Input.Text("BackupId")), BackupState.Ready);
            copy = source with
            {
                Backup = "backup-" + ResourceName.Generate(),
                Region = region,
                State = BackupState.Creating,
                Origin = new BackupOrigin(source.Region, source.Backup, now),
                NeverExpires = false,
                IsForeign = false,
                IsExtra = false,
                IsAnnounced = false,
                Store = null,
                Checked = null,
                Tags = tags ?? source.Tags,
                Policy = null,
                PolicyIds = null,
                Sharing = null,
            };
            if (region == source.Region)
            {
                throw Refusal.Invalid($"The backup is already in {region}.");
            }

            return record.With(copy);
        });
        work.Wake();
        var destination = new JsonObject
        {
            ["CreateTimestamp"] = Members.Seconds(copy!.Created),
            ["SourceRegion"] = copy.Origin!.Region,
            ["SourceBackup"] = copy.Origin.Backup,
            ["SourceCluster"] = copy.Content,
        };
        return new JsonObject { ["DestinationBackup"] = destination };
    }

    public static BackupEntry RequireState(BackupEntry backup, BackupState state)
    {
        if (backup.State == state && !backup.IsDeleted)
        {
            return backup;
        }

        var needed = BackupDocument.State(backup with { State = state, IsDeleted = false });
        throw Refusal.Invalid($"Backup {backup.Backup} is in state {BackupDocument.State(backup)}. It must be in state {needed}.");
    }

    // Syncs the backup with its deletion notice, a file in the repository. Returns the cause of a failure, or null.
    private async Task<string?> UpdateNoticeAsync(AwsCall call, CancellationToken cancel)
    {
        try
        {
            await files.UpdateNoticeAsync(call.Input.Text("BackupId"), records, time.GetUtcNow(), cancel);
            return null;
        }
        catch (IOException failed)
        {
            return failed.Message.TrimEnd('.') + ".";
        }
    }

    private JsonObject Change(AwsCall call, Func<BackupEntry, BackupEntry> change)
    {
        var id = call.Input.Text("BackupId");
        var changed = records.ChangeSettingsOfBackup(id, record => record.With(change(record.OwnBackup(call, id))));
        return new JsonObject { ["Backup"] = BackupDocument.Write(changed.OwnBackup(call, id)) };
    }
}
