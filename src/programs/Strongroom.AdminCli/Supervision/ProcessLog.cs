using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;

namespace Strongroom.AdminCli.Supervision;

/// <summary>Configures the log of background processes: one line for each event, on standard output.</summary>
internal static class ProcessLog
{
    /// <param name="isJournal">Whether only systemd's journal gets the lines. They then begin with a priority instead of a time.</param>
    public static ILoggerFactory Create(bool isJournal = false) =>
        LoggerFactory.Create(logging =>
        {
            // Hosting.Diagnostics (the request log) is off because it is slow, even if nothing is shown.
            // Extensions.Hosting is off because our own code logs why a web server can't start.
            logging
                .AddFilter("Microsoft", LogLevel.Warning)
                .AddFilter("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None)
                .AddFilter("Microsoft.Extensions.Hosting", LogLevel.None);
            if (isJournal)
            {
                logging.AddSystemdConsole();
                return;
            }

            logging.AddSimpleConsole(format =>
            {
                format.SingleLine = true;
                format.UseUtcTimestamp = true;
                format.TimestampFormat = "yyyy-MM-ddTHH:mm:ss.fffZ ";
                format.ColorBehavior = LoggerColorBehavior.Disabled;
            });
        });
}
