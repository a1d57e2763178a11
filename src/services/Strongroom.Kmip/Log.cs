using Microsoft.Extensions.Logging;

namespace Strongroom.Kmip;

/// <summary>Log messages of the KMIP server; event ids 2400 to 2499. Requests are in the KMS's trail.</summary>
internal static partial class Log
{
    [LoggerMessage(2400, LogLevel.Error, "A connection failed")]
    public static partial void Failed(this ILogger log, Exception failure);

    [LoggerMessage(2401, LogLevel.Warning, "Refused a connection from {Address}: {Cause}")]
    public static partial void Refused(this ILogger log, string address, string cause);
}
