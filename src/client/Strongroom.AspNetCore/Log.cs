using Microsoft.Extensions.Logging;

namespace Strongroom.AspNetCore;

internal static partial class Log
{
    [LoggerMessage(1, LogLevel.Warning, "{Warning}")]
    public static partial void UnencryptedKey(this ILogger logger, string warning);
}
