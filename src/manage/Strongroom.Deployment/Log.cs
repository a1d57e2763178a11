using Microsoft.Extensions.Logging;

namespace Strongroom.Deployment;

/// <summary>
/// The log messages of the supervisor and the servers. Events 1000 to 1099 are their own, and 1400 to 1499 belong to the CloudHSM API. All messages are in one
/// class, because two builds must be identical and the code that is generated for several classes has no fixed order.
/// </summary>
internal static partial class Log
{
    [LoggerMessage(1000, LogLevel.Information, "supervisor {Pid} of {Directory} started")]
    public static partial void SupervisorStarted(this ILogger log, int pid, string directory);

    [LoggerMessage(1001, LogLevel.Information, "supervisor stops: {Cause}")]
    public static partial void SupervisorStops(this ILogger log, string cause);

    [LoggerMessage(1002, LogLevel.Information, "{Name} started as process {Pid}")]
    public static partial void Started(this ILogger log, string name, int pid);

    [LoggerMessage(1003, LogLevel.Warning, "{Name} {Cause}; starting it again in {Seconds} s")]
    public static partial void Ended(this ILogger log, string name, string cause, double seconds);

    [LoggerMessage(1004, LogLevel.Information, "{Name} stopped")]
    public static partial void Stopped(this ILogger log, string name);

    [LoggerMessage(1005, LogLevel.Warning, "{Name} (process {Pid}) did not end within {Seconds} s of SIGTERM and is killed")]
    public static partial void Killed(this ILogger log, string name, int pid, double seconds);

    [LoggerMessage(1006, LogLevel.Warning, "a request on supervisor.sock failed: {Cause}")]
    public static partial void RequestFailed(this ILogger log, string cause);

    [LoggerMessage(
        1008,
        LogLevel.Warning,
        "process {Pid} was stopped while it wrote the store of {Cluster}, and the cluster's other HSMs wait for it: restarting it"
    )]
    public static partial void StillWriterEnded(this ILogger log, int pid, string cluster);

    [LoggerMessage(1011, LogLevel.Information, "{Name} is already running as process {Pid}; taking it over")]
    public static partial void TakenOver(this ILogger log, string name, int pid);

    [LoggerMessage(1012, LogLevel.Error, "another supervisor runs for {Directory}; strongroom stop --dir {Directory} ends it")]
    public static partial void AnotherSupervisor(this ILogger log, string directory);

    [LoggerMessage(1009, LogLevel.Information, "AWS's APIs are served at {Url}")]
    public static partial void EndpointServes(this ILogger log, string url);

    [LoggerMessage(1010, LogLevel.Error, "AWS's APIs are not served: {Cause}; trying again in {Seconds} s")]
    public static partial void EndpointFailed(this ILogger log, string cause, double seconds);

    [LoggerMessage(1013, LogLevel.Error, "no automatic backups are made: {Cause}; trying again in {Seconds} s")]
    public static partial void NoAutomaticBackups(this ILogger log, string cause, double seconds);

    [LoggerMessage(1007, LogLevel.Error, "strongroom.json could not be loaded: {Cause}")]
    public static partial void ReloadFailed(this ILogger log, string cause);

    [LoggerMessage(1031, LogLevel.Information, "{Hsm} serves at {Address} now; DIR/client names the new address")]
    public static partial void HsmMoved(this ILogger log, string hsm, string address);

    [LoggerMessage(1032, LogLevel.Warning, "it is not known whether HSMs serve at other addresses now: {Cause}")]
    public static partial void AddressesNotFollowed(this ILogger log, string cause);

    [LoggerMessage(1030, LogLevel.Warning, "the clusters' use was not measured: {Cause}; the next measurement includes it")]
    public static partial void NotMetered(this ILogger log, string cause);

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
