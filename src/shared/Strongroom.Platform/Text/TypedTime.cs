using System.Globalization;

namespace Strongroom.Files;

/// <summary>Reads a time as people type it on a command line: a date with an optional time of day, or how long ago it was.</summary>
public static class TypedTime
{
    /// <summary>The accepted forms, for help texts and messages.</summary>
    public const string Forms = "2026-11-24T09:00:00Z or, for so long ago, 90s, 15m, 24h or 7d";

    /// <summary>For the help of an option that <see cref="ParseEnd"/> reads.</summary>
    public const string EndHelp = "up to this time, in the same forms as --since. A date includes that day";

    /// <summary>Reads a date (UTC unless it has a zone), or an age such as 7d. Returns null for other texts.</summary>
    public static DateTimeOffset? Parse(string text, DateTimeOffset now)
    {
        if (ParseSeconds(text) is { } seconds)
        {
            return seconds < now.ToUnixTimeSeconds() ? now.AddSeconds(-seconds) : DateTimeOffset.UnixEpoch;
        }

        return DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time : null;
    }

    /// <summary>Like <see cref="Parse"/>, for an exclusive end. A bare date gives the next day's start.</summary>
    public static DateTimeOffset? ParseEnd(string text, DateTimeOffset now)
    {
        var time = Parse(text, now);
        var isBareDate = ParseSeconds(text) is null && !text.Contains(':', StringComparison.Ordinal) && time?.TimeOfDay == TimeSpan.Zero;
        var hasNextDay = DateTimeOffset.MaxValue - time > TimeSpan.FromDays(1);
        return isBareDate && hasNextDay ? time + TimeSpan.FromDays(1) : time;
    }

    /// <summary>Returns the seconds of a duration such as 90s, 15m, 24h or 7d, or null for any other text. They may exceed a <see cref="TimeSpan"/>.</summary>
    public static long? ParseSeconds(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (text.Length < 2 || !int.TryParse(text.AsSpan(..^1), NumberStyles.None, CultureInfo.InvariantCulture, out var count))
        {
            return null;
        }

        return text[^1] switch
        {
            's' => count,
            'm' => count * TimeSpan.SecondsPerMinute,
            'h' => count * TimeSpan.SecondsPerHour,
            'd' => count * TimeSpan.SecondsPerDay,
            _ => null,
        };
    }
}
