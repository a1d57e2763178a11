using Microsoft.Extensions.Logging;

namespace Strongroom.Kms;

/// <summary>The log messages of the KMS. They have the event ids 1200 to 1299.</summary>
internal static partial class Log
{
    [LoggerMessage(1200, LogLevel.Information, "the KMS serves with the HSMs of {Cluster}; {Keys} keys")]
    public static partial void Serves(this ILogger log, string cluster, int keys);

    [LoggerMessage(1201, LogLevel.Warning, "the KMS can't serve: {Cause}; next try in {Seconds} s")]
    public static partial void CannotServe(this ILogger log, string cause, double seconds);

    [LoggerMessage(1202, LogLevel.Information, "{Key} was deleted")]
    public static partial void KeyDeleted(this ILogger log, string key);

    [LoggerMessage(1205, LogLevel.Warning, "{Store} is not connected by this server: {Cause}")]
    public static partial void StoreLeft(this ILogger log, string store, string cause);

    [LoggerMessage(1206, LogLevel.Warning, "{Store} can't be connected: {Cause}")]
    public static partial void StoreFailed(this ILogger log, string store, string cause);

    [LoggerMessage(1208, LogLevel.Warning, "keys of {Store} can't be used: {Cause}")]
    public static partial void StoreNotHealthy(this ILogger log, string store, string cause);

    [LoggerMessage(1203, LogLevel.Warning, "{Subject}: {Cause}. The next attempt is in a minute")]
    public static partial void WorkFailed(this ILogger log, string subject, string cause);

    [LoggerMessage(
        1209,
        LogLevel.Warning,
        "{Key} could not be re-encrypted ({Cause}). The HSMs keep the old domain keys, so copies of deleted keys can still be decrypted. The next attempt is in an hour"
    )]
    public static partial void NotRenewed(this ILogger log, string key, string cause);

    [LoggerMessage(1207, LogLevel.Warning, "this machine's copy of users, tokens and settings is not up to date: {Cause}")]
    public static partial void CopyNotUpdated(this ILogger log, string cause);

    [LoggerMessage(1230, LogLevel.Information, "imported the users, tokens and settings of this machine, {Machine}: {Count} records")]
    public static partial void Imported(this ILogger log, string machine, int count);

    [LoggerMessage(1231, LogLevel.Information, "applied a queued change of {Paths}")]
    public static partial void QueuedChangeApplied(this ILogger log, string paths);

    [LoggerMessage(1232, LogLevel.Error, "refused a queued change of {Paths}: these records have changed since the command read them. Repeat the command")]
    public static partial void QueuedChangeRefused(this ILogger log, string paths);

    [LoggerMessage(1233, LogLevel.Warning, "the records were an older copy, and got {Count} newer users, tokens and settings from this machine")]
    public static partial void BroughtForward(this ILogger log, int count);

    [LoggerMessage(1234, LogLevel.Warning, "the accepted records undo a policy change of {Holder}. Repeat that change")]
    public static partial void PolicyChangeUndone(this ILogger log, string holder);

    [LoggerMessage(1210, LogLevel.Warning, "the KMS serves, but {Advice}")]
    public static partial void MustAct(this ILogger log, string advice);

    [LoggerMessage(1220, LogLevel.Information, "all records of the KMS are encrypted under metadata key {Epoch}")]
    public static partial void Rotated(this ILogger log, ulong epoch);

    [LoggerMessage(1221, LogLevel.Warning, "the KMS can't check for a new metadata key or identity, or can't switch to it: {Cause}")]
    public static partial void RotationWaits(this ILogger log, string cause);
}
