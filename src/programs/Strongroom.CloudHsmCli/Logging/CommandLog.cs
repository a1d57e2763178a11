using System.CommandLine.Parsing;
using System.Globalization;
using Strongroom.CloudHsmCli.Configuration;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Logging;

/// <summary>
/// The log that `configure-cli --log-file` and similar options configure. It has a line for each command, with the command's name and
/// result. The values of options are never logged, because they may be passwords.
/// </summary>
internal static class CommandLog
{
    public static void Write(LogSettings settings, ParseResult command, int status, string? refusal, TimeSpan took)
    {
        var (level, result) = status switch
        {
            0 => (LogLevel.Info, "done"),
            Completeness.IncompleteExitCode => (LogLevel.Warn, "incomplete"),
            _ => (LogLevel.Error, $"failed: {refusal}"),
        };
        if (level > settings.Level)
        {
            return;
        }

        var given = command.CommandResult.Children.OfType<OptionResult>().Where(option => !option.Implicit);
        var options = settings.Level >= LogLevel.Debug ? string.Concat(given.Select(option => " " + option.Option.Name)) : "";
        var time = settings.Level >= LogLevel.Trace ? string.Create(CultureInfo.InvariantCulture, $" ({took.TotalMilliseconds:0} ms)") : "";
        var now = DateTime.UtcNow;
        var line = string.Create(
            CultureInfo.InvariantCulture,
            $"{now:yyyy-MM-ddTHH:mm:ss.fffZ} cloudhsm-cli[{Environment.ProcessId}] {level.ToString().ToLowerInvariant()} {NameOf(command.CommandResult)}{options}: {result}{time}"
        );
        Write(settings, TerminalText.Line(line.ReplaceLineEndings(" ")), now);
    }

    private static void Write(LogSettings settings, string line, DateTime now)
    {
        if (settings.File is not { Length: > 0 } file)
        {
            Console.Error.WriteLine(line);
            return;
        }

        try
        {
            LogFile.Append(file, settings.Interval, line, now);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            // Only some users can write to the default log. The user has not chosen it, so do not report this.
            if (file != Component.Cli.DefaultLog)
            {
                Console.Error.WriteLine($"cloudhsm-cli: cannot write the log {file}: {failed.Message} Choose another: configure-cli --log-file PATH");
            }
        }
    }

    // Returns, for example, "key generate-symmetric aes".
    private static string NameOf(CommandResult command) =>
        command.Parent is CommandResult { Parent: not null } parent ? $"{NameOf(parent)} {command.Command.Name}" : command.Command.Name;
}
