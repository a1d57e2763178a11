using Microsoft.Extensions.Logging;

namespace Strongroom.ServiceHost;

internal static partial class Log
{
    [LoggerMessage(1009, LogLevel.Information, "AWS's APIs are served at {Url}")]
    public static partial void EndpointServes(this ILogger log, string url);

    [LoggerMessage(1010, LogLevel.Error, "AWS's APIs are not served: {Cause}; trying again in {Seconds} s")]
    public static partial void EndpointFailed(this ILogger log, string cause, double seconds);

    [LoggerMessage(1013, LogLevel.Error, "no automatic backups are made: {Cause}; trying again in {Seconds} s")]
    public static partial void NoAutomaticBackups(this ILogger log, string cause, double seconds);

    [LoggerMessage(1020, LogLevel.Warning, "this machine's files are not up to date with the shared records: {Cause}; trying again in {Seconds} s")]
    public static partial void RecordsNotFollowed(this ILogger log, string cause, double seconds);

    [LoggerMessage(1021, LogLevel.Warning, "a change of the shared records was not answered: {Cause}")]
    public static partial void CommitNotAnswered(this ILogger log, string cause);

    [LoggerMessage(1022, LogLevel.Warning, "a request to the control plane was not answered: {Cause}")]
    public static partial void RequestRefused(this ILogger log, string cause);

    [LoggerMessage(1023, LogLevel.Warning, "DIR/env is not up to date yet: {Cause}")]
    public static partial void EnvironmentNotWritten(this ILogger log, string cause);

    [LoggerMessage(1030, LogLevel.Information, "{Setting} has got the cluster's value")]
    public static partial void SettingFollowed(this ILogger log, string setting);

    [LoggerMessage(1031, LogLevel.Warning, "a setting is not the same on all machines: {Cause}")]
    public static partial void SettingNotShared(this ILogger log, string cause);

    [LoggerMessage(1032, LogLevel.Warning, "the TLS handshake with {Client} failed: {Cause}")]
    public static partial void HandshakeFailed(this ILogger log, System.Net.EndPoint? client, string cause);

    [LoggerMessage(4, LogLevel.Error, "the console's call {Api}:{Operation} failed")]
    public static partial void CallFailed(this ILogger log, Exception failure, string api, string operation);
}
