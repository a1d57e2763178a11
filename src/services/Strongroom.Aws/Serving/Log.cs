using Microsoft.Extensions.Logging;

namespace Strongroom.Aws.Serving;

/// <summary>Messages of the API server. They have the event ids 1100 to 1199.</summary>
internal static partial class Log
{
    [LoggerMessage(1100, LogLevel.Error, "request {RequestId} failed")]
    public static partial void RequestFailed(this ILogger log, Exception failure, string requestId);

    [LoggerMessage(1102, LogLevel.Information, "serving {What}")]
    public static partial void Serves(this ILogger log, string what);

    [LoggerMessage(1103, LogLevel.Warning, "cannot serve {What}: {Cause}; the next attempt is in {Seconds} s")]
    public static partial void CannotServe(this ILogger log, string what, string cause, double seconds);

    [LoggerMessage(1110, LogLevel.Warning, "a connection was refused, because all {Limit} connections have a request in progress")]
    public static partial void ConnectionRefused(this ILogger log, int limit);

    [LoggerMessage(1111, LogLevel.Warning, "{Server}: {Address}: TLS handshake failed: {Cause}")]
    public static partial void HandshakeFailed(this ILogger log, string server, System.Net.EndPoint? address, string cause);

    [LoggerMessage(1101, LogLevel.Error, "the web server could not start; AWS clients are refused until the supervisor is restarted")]
    public static partial void StartFailed(this ILogger log, Exception failure);

    [LoggerMessage(1120, LogLevel.Error, "{Loop} failed, and starts again in {Seconds} s")]
    public static partial void LoopFailed(this ILogger log, Exception failure, string loop, double seconds);

    [LoggerMessage(1104, LogLevel.Warning, "the old certificate is still served. {Cause}")]
    public static partial void RenewalRefused(this ILogger log, string cause);

    [LoggerMessage(
        1090,
        LogLevel.Warning,
        "a connection from {Address} was closed: `strongroom endpoint proxy-protocol list` lists this address, but it sent no PROXY header"
    )]
    public static partial void NoProxyHeader(this ILogger log, System.Net.IPAddress address);
}
