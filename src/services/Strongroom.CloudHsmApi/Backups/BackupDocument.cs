using Strongroom.CloudHsmApi.Tags;

namespace Strongroom.CloudHsmApi.Backups;

/// <summary>A backup as the API shows it. A copy has no ClusterId. Instead it shows the region, backup and cluster that it comes from.</summary>
internal static class BackupDocument
{
    public static JsonObject Write(BackupEntry backup) =>
        Members.Compact(
            new JsonObject
            {
                ["BackupId"] = backup.Backup,
                ["BackupArn"] = backup.Arn,
                ["BackupState"] = State(backup),
                ["ClusterId"] = backup.Origin is null ? backup.Content : null,
                ["CreateTimestamp"] = Members.Seconds(backup.Created),
                ["CopyTimestamp"] = backup.Origin is { } origin ? Members.Seconds(origin.Copied) : null,
                ["NeverExpires"] = backup.NeverExpires,
                ["SourceRegion"] = backup.Origin?.Region,
                ["SourceBackup"] = backup.Origin?.Backup,
                ["SourceCluster"] = backup.Origin is null ? null : backup.Content,
                ["DeleteTimestamp"] = backup.Deletion is { } deletion ? Members.Seconds(deletion) : null,
                ["TagList"] = TagList.Write(backup.Tags),
                ["HsmType"] = backup.HsmType,
                ["Mode"] = backup.Mode,
            }
        );

    public static string State(BackupEntry backup) =>
        backup.State switch
        {
            _ when backup.IsDeleted => "DELETED",
            BackupState.Creating => "CREATE_IN_PROGRESS",
            BackupState.Ready => "READY",
            _ => "PENDING_DELETION",
        };
}
