using Microsoft.Extensions.Logging;

namespace Strongroom.WebConsole;

/// <summary>Messages of the console, and of the server that answers its calls.</summary>
public static partial class Log
{
    [LoggerMessage(4, LogLevel.Error, "the console's call {Api}:{Operation} failed")]
    public static partial void CallFailed(this ILogger log, Exception failure, string api, string operation);

    [LoggerMessage(1, LogLevel.Information, "the console serves {Address}")]
    public static partial void ConsoleServes(this ILogger log, Uri address);

    [LoggerMessage(2, LogLevel.Error, "the page {Path} failed (request {Request})")]
    public static partial void PageFailed(this ILogger log, Exception failure, string path, string request);

    [LoggerMessage(3, LogLevel.Warning, "a login with {Method} from {Client} was refused")]
    public static partial void LoginRefused(this ILogger log, string method, string client);
}
