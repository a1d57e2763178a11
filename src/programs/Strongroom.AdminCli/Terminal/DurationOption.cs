namespace Strongroom.AdminCli.Terminal;

/// <summary>Options whose value is a length of time, such as 90s, 15m, 24h or 7d.</summary>
internal static class DurationOption
{
    public static TimeSpan Read(ParseResult parsed, Option<string> option, int maxDays)
    {
        var text = parsed.GetValue(option) ?? "";
        var seconds = TypedTime.ParseSeconds(text) ?? 0;
        if (seconds == 0 || seconds > maxDays * TimeSpan.SecondsPerDay)
        {
            throw new RefusalException($"{option.Name} must be between 1s and {maxDays}d, not '{text}'.", "Write a number with s, m, h or d, such as 24h.");
        }

        return TimeSpan.FromSeconds(seconds);
    }
}
