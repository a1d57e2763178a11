using Microsoft.Extensions.Logging;

namespace Strongroom.Xks;

/// <summary>Log messages of the external key store proxy; event ids 1300 to 1399. They never contain the encrypted data.</summary>
internal static partial class Log
{
    [LoggerMessage(1303, LogLevel.Warning, "{Path}: {Name}: {Cause}")]
    public static partial void Refused(this ILogger log, string path, string name, string cause);

    [LoggerMessage(1304, LogLevel.Error, "{Path} failed")]
    public static partial void Failed(this ILogger log, Exception failure, string path);

    [LoggerMessage(1305, LogLevel.Warning, "no key can be used: {Cause} Request {Request}")]
    public static partial void NotHealthy(this ILogger log, string cause, string request);
}
