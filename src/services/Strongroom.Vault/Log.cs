using Microsoft.Extensions.Logging;

namespace Strongroom.Vault;

/// <summary>
/// Log messages of the interface for Vault clients; event ids 1400 to 1499. The KMS's trail contains which user has used which key.
/// </summary>
internal static partial class Log
{
    [LoggerMessage(1400, LogLevel.Error, "{Path} failed")]
    public static partial void Failed(this ILogger log, Exception failure, string path);
}
