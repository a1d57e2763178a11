using System.Globalization;

namespace Strongroom.AdminCli.Terminal;

/// <summary>Options whose value is a length of time, such as 90s, 15m, 24h or 7d.</summary>
internal static class DurationOption
{
    public static Option<string> Of(string name, string description, string usual) =>
        new(name)
        {
            Description = description,
            HelpName = "TIME",
            DefaultValueFactory = _ => usual,
        };

    public static TimeSpan Read(ParseResult parsed, Option<string> option, int maxDays) =>
        parsed.GetValue(option) is [.. var digits, var unit]
        && uint.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
        && count
            * unit switch
            {
                's' => 1L,
                'm' => 60,
                'h' => 3600,
                'd' => 86_400,
                _ => 0,
            }
            is > 0
                and var seconds
        && seconds <= maxDays * 86_400L
            ? TimeSpan.FromSeconds(seconds)
            : throw new RefusalException(
                $"{option.Name} must be between 1s and {maxDays}d, not '{parsed.GetValue(option)}'.",
                "Write a number with s, m, h or d, such as 24h."
            );
}
