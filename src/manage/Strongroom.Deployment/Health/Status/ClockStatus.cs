namespace Strongroom.Deployment.Health.Status;

/// <summary>Whether the machine's clock has jumped, and how long deletions are delayed because of it.</summary>
/// <param name="Late">How much later than their dates things are deleted, at most.</param>
/// <param name="Jumped">When the clock was set ahead, by the time that it showed before. Null if it was not set ahead, but the machine was off.</param>
public sealed record ClockStatus(TimeSpan Late, DateTimeOffset? Jumped)
{
    // Jumps are shown for 30 days, because most waiting periods are over by then.
    private static readonly TimeSpan ShownFor = TimeSpan.FromDays(30);
    private static readonly TimeSpan MinJump = TimeSpan.FromHours(1);

    public string Text
    {
        get
        {
            var cause = Jumped is { } jump ? $"the machine's clock jumped ahead on {jump.UtcDateTime:yyyy-MM-dd}" : "the machine was off";
            var hours = Plural.Of(Math.Ceiling(Late.TotalHours), "hour");
            var delay = Late < TimeSpan.FromDays(2) ? hours : $"{Math.Ceiling(Late.TotalDays)} days";
            return $"{cause}, so what is to be deleted waits up to {delay} longer than its date says: KMS keys, imported key material, backups";
        }
    }

    /// <returns>Null if no deletion is delayed.</returns>
    public static ClockStatus? Read(Layout layout) =>
        new[] { layout.TimeFile, Path.Combine(layout.Root, "kms", "time.json") }
            .Select(PassedTime.Read)
            .OfType<TimeRecord>()
            .Select(FromTimeRecord)
            .OfType<ClockStatus>()
            .MaxBy(status => status.Late);

    /// <summary>Computes how long the recent clock jumps delay deletions. Returns null for less than an hour.</summary>
    internal static ClockStatus? FromTimeRecord(TimeRecord time)
    {
        // Each entry of Jumps says how far the clock was ahead, from its time until the next entry's time.
        // An entry is recent if it still applies, or ended within ShownFor. Only such entries count, because
        // the end of a waiting period is computed from the clock at its start.
        bool IsRecent(int i) => i == time.Jumps.Length - 1 || time.Counted - time.Jumps[i + 1].At < ShownFor;
        var recentJumps = time.Jumps.Where((_, i) => IsRecent(i)).ToArray();
        var ahead = recentJumps[^1].Ahead - recentJumps.Min(jump => jump.Ahead);
        var delay = ahead + time.Owed; // Owed is time between boots that is not counted yet.
        if (delay < MinJump)
        {
            return null;
        }

        DateTimeOffset? jumped = ahead < MinJump ? null : recentJumps[^1].At + recentJumps[^2].Ahead;
        return new ClockStatus(delay, jumped);
    }
}
