using Microsoft.Extensions.Logging;

namespace Strongroom.CloudHsmApi;

/// <summary>The log messages of the CloudHSM API: events 1400 to 1499.</summary>
internal static partial class Log
{
    [LoggerMessage(1400, LogLevel.Warning, "{Subject}: a step failed and is tried again: {Cause}")]
    public static partial void StepFailed(this ILogger log, string subject, string cause);

    [LoggerMessage(1401, LogLevel.Warning, "the CloudHSM API can't read its pending work: {Cause}")]
    public static partial void LookFailed(this ILogger log, string cause);

    [LoggerMessage(1402, LogLevel.Information, "{Hsm} of {Cluster} is made")]
    public static partial void HsmMade(this ILogger log, string hsm, string cluster);

    [LoggerMessage(1403, LogLevel.Information, "{Hsm} of {Cluster} is deleted")]
    public static partial void HsmDeleted(this ILogger log, string hsm, string cluster);

    [LoggerMessage(1406, LogLevel.Warning, "{Hsm} of {Cluster} does not start, so a replacement is being created: {Cause}")]
    public static partial void HsmReplaced(this ILogger log, string hsm, string cluster, string cause);

    [LoggerMessage(1404, LogLevel.Information, "{Backup} of {Cluster} is made")]
    public static partial void BackupMade(this ILogger log, string backup, string cluster);

    [LoggerMessage(1407, LogLevel.Error, "{Backup} of {Cluster} is without its KMS: {Cause}")]
    public static partial void BackupLacksKms(this ILogger log, string backup, string cluster, string cause);

    [LoggerMessage(
        1408,
        LogLevel.Information,
        "{Backup} of {Cluster} is past the retention period. It will be deleted in 7 days. To keep it, run aws cloudhsmv2 restore-backup"
    )]
    public static partial void BackupExpired(this ILogger log, string backup, string cluster);

    [LoggerMessage(1405, LogLevel.Information, "{Backup} is deleted: {Cause}")]
    public static partial void BackupDeleted(this ILogger log, string backup, string cause);
}
