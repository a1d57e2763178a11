using Microsoft.Extensions.Logging;

namespace Strongroom.WebConsole;

internal static partial class Log
{
    [LoggerMessage(1, LogLevel.Information, "the console serves {Address}")]
    public static partial void ConsoleServes(this ILogger log, Uri address);

    [LoggerMessage(2, LogLevel.Error, "the page {Path} failed (request {Request})")]
    public static partial void PageFailed(this ILogger log, Exception failure, string path, string request);

    [LoggerMessage(3, LogLevel.Warning, "a login with {Method} from {Client} was refused (user: {User})")]
    public static partial void LoginRefused(this ILogger log, string method, string client, string user);
}
