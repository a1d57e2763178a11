using Microsoft.Extensions.Logging;

namespace Strongroom.Vault;

/// <summary>Event ids 1400 to 1499. Uses of keys are not logged here, but in the KMS's trail.</summary>
internal static partial class Log
{
    [LoggerMessage(1400, LogLevel.Error, "{Path} failed")]
    public static partial void Failed(this ILogger log, Exception failure, string path);
}
