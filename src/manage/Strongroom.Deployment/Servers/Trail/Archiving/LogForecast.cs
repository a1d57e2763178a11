using Strongroom.Trail;

namespace Strongroom.Deployment.Servers.Trail.Archiving;

/// <summary>Predicts from the last week's growth when records will be deleted for lack of space.</summary>
internal static class LogForecast
{
    private const int WarningDays = 28;
    private const int MeasuredDays = 7;

    /// <summary>Predicts when the size limit deletes records of a log that does not reach a repository.</summary>
    /// <param name="parts">The local parts that have all their records, oldest first.</param>
    /// <returns>The days until the first record is lost. Null if no record is at risk, if that day is far away, or if
    /// the record's retention has ended by then.</returns>
    public static int? FindDaysUntilLoss(IReadOnlyList<(DateTimeOffset End, long Bytes, bool IsStored)> parts, LogLimits limits, DateTimeOffset now)
    {
        var onlyHere = parts.Where(part => !part.IsStored).ToArray();
        if (!limits.LosesRecords || onlyHere is [])
        {
            return null;
        }

        var bytesLeft = limits.Bytes - onlyHere.Sum(part => part.Bytes);
        var days = FindDaysUntilFull(bytesLeft, BytesPerDay([.. parts.Select(part => (part.End, part.Bytes))], now));

        // No disk can keep a log for ever, so use the default retention for a log without an age limit.
        var wantedDays = limits.Age == TimeSpan.MaxValue ? TrailKeeping.DefaultDays : limits.Age.TotalDays;
        var ageAtLoss = (now - onlyHere[0].End).TotalDays + days;
        return ageAtLoss < wantedDays ? days : null;
    }

    /// <summary>Returns a log's daily growth in the repository: new bytes minus expiring bytes.</summary>
    /// <param name="age">Null if nothing expires.</param>
    public static double NetBytesPerDay(IReadOnlyList<(DateTimeOffset End, long Bytes)> files, TimeSpan? age, DateTimeOffset now)
    {
        // If files are long overdue, expiry does not work, and will free no space.
        var hasOverdueFiles = files.Any(file => now - file.End > age + TimeSpan.FromDays(WarningDays));
        var expiringSoon = hasOverdueFiles ? [] : files.Where(file => now.AddDays(MeasuredDays) - file.End > age);
        var daysMeasured = Math.Min(MeasuredDays, age?.TotalDays ?? MeasuredDays);
        return BytesPerDay(files, now) - (expiringSoon.Sum(file => file.Bytes) / daysMeasured);
    }

    /// <returns>The days for which the space is enough. Null if no warning is due yet.</returns>
    public static int? FindDaysUntilFull(long freeBytes, double bytesPerDay) =>
        bytesPerDay > 0 && freeBytes <= bytesPerDay * WarningDays ? (int)(Math.Max(0, freeBytes) / bytesPerDay) : null;

    public static string Describe(int days) => days < 2 ? "now or within two days" : $"in about {days} days";

    // A young log counts as a day old, so that a short burst raises no warning.
    private static double BytesPerDay(IReadOnlyList<(DateTimeOffset End, long Bytes)> files, DateTimeOffset now)
    {
        var oldestEnd = files.Select(file => file.End).DefaultIfEmpty(now).Min();
        var days = Math.Clamp((now - oldestEnd).TotalDays, 1, MeasuredDays);
        return files.Where(file => (now - file.End).TotalDays < MeasuredDays).Sum(file => file.Bytes) / days;
    }
}
