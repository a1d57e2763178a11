namespace Strongroom.CloudHsmApi;

internal static class OwnResources
{
    /// <exception cref="AwsException">There is no such cluster. The error is the same if another account has it.</exception>
    public static ClusterEntry OwnCluster(this ApiRecord record, AwsCall call, string id) =>
        record.Find(id) is { Deleted: null } entry && entry.BelongsTo(call) ? entry : throw Refusal.NotFound("Cluster", id);

    /// <exception cref="AwsException">There is no such backup. The error is the same if another account has it.</exception>
    public static BackupEntry OwnBackup(this ApiRecord record, AwsCall call, string id) =>
        record.Backups.FirstOrDefault(entry => entry.Backup == id && entry.BelongsTo(call)) ?? throw Refusal.NotFound("Backup", id);
}
