using Microsoft.Extensions.Logging;

namespace Strongroom.Client;

internal static partial class Log
{
    [LoggerMessage(1, LogLevel.Warning, "The connection to {Hsm} was lost during {Calls} calls: {Cause}")]
    public static partial void ConnectionLost(this ILogger logger, string hsm, int calls, string cause);

    [LoggerMessage(2, LogLevel.Warning, "Cannot connect to an HSM: {Cause}")]
    public static partial void NotReached(this ILogger logger, string cause);

    [LoggerMessage(3, LogLevel.Information, "The client has moved from {Former} to {Hsm}")]
    public static partial void HomeChanged(this ILogger logger, string former, string hsm);

    [LoggerMessage(4, LogLevel.Information, "{User} has logged in")]
    public static partial void LoggedIn(this ILogger logger, string user);

    [LoggerMessage(5, LogLevel.Error, "{User} cannot log in: {Cause}")]
    public static partial void LoginRefused(this ILogger logger, string user, string cause);

    [LoggerMessage(20, LogLevel.Warning, "Cannot follow a change of the cluster: {Cause}")]
    public static partial void ChangeNotFollowed(this ILogger logger, string cause);

    [LoggerMessage(
        21,
        LogLevel.Warning,
        "Cannot store the cluster's new keys or addresses in {File}: {Cause} Repeat `strongroom connect` now, or this program may not reach the cluster after a restart"
    )]
    public static partial void ChangeNotStored(this ILogger logger, string file, string cause);
}
