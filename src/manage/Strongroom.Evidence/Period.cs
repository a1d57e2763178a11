using System.Globalization;
using Strongroom.Deployment;
using Strongroom.Files;

namespace Strongroom.Evidence;

/// <summary>The time that evidence covers: from <paramref name="Since"/> up to, but not including, <paramref name="Until"/>.</summary>
/// <param name="Since">Null for the beginning of the logs.</param>
/// <param name="Until">Never in the future.</param>
public sealed record Period(DateTimeOffset? Since, DateTimeOffset Until)
{
    /// <summary>Parses the options. A date as <paramref name="until"/> includes that whole day.</summary>
    /// <exception cref="RefusalException">A text is not a date or time, or the period is empty.</exception>
    public static Period Parse(string? since, string? until, DateTimeOffset now)
    {
        var end = until is null ? now : (TypedTime.ParseEnd(until, now) ?? throw NotATime("--until", until));
        DateTimeOffset? start = since is null ? null : (TypedTime.Parse(since, now) ?? throw NotATime("--since", since));
        var period = new Period(start, end < now ? end : now);
        return period.Since >= period.Until
            ? throw new RefusalException($"The period is empty: --since {since} is not before {Format(period.Until)}.", "Give an earlier --since.")
            : period;
    }

    /// <summary>Formats a time for people.</summary>
    public static string Format(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);

    /// <summary>Formats a time as the entries of the audit log do. Such texts can be compared as texts.</summary>
    public static string? FormatIso(DateTimeOffset? time) => time?.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.ffffffZ", CultureInfo.InvariantCulture);

    public bool Contains(DateTimeOffset time) => (Since is null || time >= Since) && time < Until;

    public override string ToString() => $"{(Since is { } since ? Format(since) : "the beginning of the logs")} to {Format(Until)}";

    private static RefusalException NotATime(string option, string text) =>
        new($"{option}: '{text}' is not a date or a time.", $"Write a date such as 2026-12-31, or {TypedTime.Forms}.");
}
