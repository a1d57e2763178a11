namespace Strongroom.CloudHsmCli.Logging;

/// <summary>The settings of this program's log, under "logging" in a configuration file.</summary>
/// <param name="File">The log file. Null: log to standard error.</param>
internal sealed record LogSettings(string? File, LogLevel Level, LogInterval Interval)
{
    /// <summary>Reads the settings. Returns null if the file has none. Then nothing is logged.</summary>
    public static LogSettings? Of(JsonNode document)
    {
        if (document["logging"] is not JsonObject logging)
        {
            return null;
        }

        var file = (string?)logging["log_type"] == "term" ? null : (string?)logging["log_file"];
        return new LogSettings(
            file,
            ParseOrDefault((string?)logging["log_level"], LogLevel.Info),
            ParseOrDefault((string?)logging["log_interval"], LogInterval.Never)
        );
    }

    private static T ParseOrDefault<T>(string? name, T defaultValue)
        where T : struct, Enum => Enum.TryParse(name, ignoreCase: true, out T value) ? value : defaultValue;
}
