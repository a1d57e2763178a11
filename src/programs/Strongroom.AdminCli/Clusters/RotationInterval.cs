using System.Globalization;

namespace Strongroom.AdminCli.Clusters;

/// <summary>The option that makes a rotate command store a schedule.</summary>
internal static class RotationInterval
{
    public static Option<string?> Every { get; } =
        new("--every")
        {
            Description = "don't rotate now, but automatically at this interval (1 to 3650 days); 'never' ends the schedule",
            HelpName = "DAYS|never",
        };

    /// <summary>Returns whether --every is given.</summary>
    /// <param name="days">The interval. Null for "never", or without the option.</param>
    public static bool TryRead(ParseResult parsed, out int? days)
    {
        var every = parsed.GetValue(Every);
        days = null;
        if (every is null or "never")
        {
            return every is not null;
        }

        if (!int.TryParse(every, NumberStyles.None, CultureInfo.InvariantCulture, out var number) || number is < 1 or > 3650)
        {
            throw new RefusalException($"--every must be a number of days from 1 to 3650, or never, not '{every}'.");
        }

        days = number;
        return true;
    }
}
