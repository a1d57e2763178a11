using System.Text.Json.Serialization;

namespace Strongroom.Files;

/// <summary>
/// The data that <see cref="PassedTime"/> stores. This class reads no clocks, so its rules can be tested. It measures time as a date, which
/// starts with the first value of the wall clock and increases as time passes. In the following, this date is called the measure.
/// </summary>
/// <param name="Boot">id of the machine's boot at the last call of Look</param>
/// <param name="Uptime">time since that boot at the last call</param>
/// <param name="Wall">value of the wall clock at the last call</param>
/// <param name="Booted">the measure at the first call in this boot</param>
/// <param name="Reached">the measure at the last call, including the time in <paramref name="Owed"/></param>
/// <param name="Owed">time between boots that is not counted yet</param>
/// <param name="Jumps">changes of the wall clock, oldest first; the first one is the beginning</param>
public sealed record TimeRecord(
    int Format,
    Guid Boot,
    TimeSpan Uptime,
    DateTimeOffset Wall,
    DateTimeOffset Booted,
    DateTimeOffset Reached,
    TimeSpan Owed,
    ClockJump[] Jumps
)
{
    /// <summary>The format that this version writes.</summary>
    public const int CurrentFormat = 1;

    /// <summary>For each hour in which the deployment runs, at most this many hours between boots are counted.</summary>
    public const int CatchUp = 7;

    private const int MaxJumps = 1000;

    /// <summary>Smaller differences between the clocks are ignored, because NTP corrects the wall clock all the time.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(1);

    /// <summary>A machine whose clock has no battery gets the time from the network after it starts.</summary>
    private static readonly TimeSpan ClockIsSetWithin = TimeSpan.FromHours(1);

    /// <summary>A running deployment calls Look at least this often. Longer gaps don't reduce Owed further.</summary>
    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(10);

    /// <summary>The time that has certainly passed.</summary>
    [JsonIgnore]
    public DateTimeOffset Counted => Reached - Owed;

    /// <summary>Creates the record at the first call.</summary>
    /// <param name="uptime">time since the machine's boot</param>
    /// <param name="last">when the deployment last wrote a file; the time since then is treated as time between boots</param>
    public static TimeRecord Begin(Guid boot, TimeSpan uptime, DateTimeOffset wall, DateTimeOffset last)
    {
        var start = Min(last, wall);
        ClockJump[] jumps = [new(start, TimeSpan.Zero)];
        return new(CurrentFormat, boot, uptime, wall, Booted: start, Reached: wall, Owed: wall - start, jumps);
    }

    /// <summary>Advances the record to the clocks' values. Downtime is added to Owed, and counts only gradually.</summary>
    public TimeRecord Look(Guid boot, TimeSpan uptime, DateTimeOffset wall)
    {
        var isSameBoot = boot == Boot;

        // After a restart, or in a copy on another machine, only the wall clock shows how much time has passed.
        var uptimeSinceLook = isSameBoot ? Max(uptime - Uptime, TimeSpan.Zero) : TimeSpan.Zero;
        var reached = Reached + uptimeSinceLook;
        var owed = Owed;
        var booted = isSameBoot ? Booted : Reached;

        // Compare with the difference between the clocks before this boot, because the wall clock may have been wrong since.
        var lastJumpBeforeBoot = Array.FindLast(Jumps, jump => jump.At < booted) ?? Jumps[0];
        var uncounted = wall - reached - lastJumpBeforeBoot.Ahead;
        var mayBeDowntime = !isSameBoot || uptime < ClockIsSetWithin;
        var foundDowntime = uncounted > TimeSpan.Zero && mayBeDowntime;
        var owesTooMuch = uncounted <= TimeSpan.Zero && owed > TimeSpan.Zero;
        if (foundDowntime || owesTooMuch)
        {
            uncounted = Max(uncounted, -owed); // A clock that went back can take back only what is still owed.
            reached += uncounted;
            owed += uncounted;
        }

        var caughtUp = isSameBoot ? Min(owed, Min(uptimeSinceLook, MaxPause) * CatchUp) : TimeSpan.Zero;
        var newestUptime = isSameBoot ? Max(uptime, Uptime) : uptime;
        var jumps = RecordJump(reached, wall - reached);
        return new(CurrentFormat, boot, newestUptime, wall, Min(booted, reached), reached, owed - caughtUp, jumps);
    }

    /// <summary>Whether a waiting period is over. The wall clock must have reached its end, and the whole duration must really have passed.</summary>
    /// <param name="end">the end, by the wall clock at the start of the period</param>
    /// <param name="wait">the duration; if it is unknown, the longest possible one</param>
    public bool IsOver(DateTimeOffset end, TimeSpan wait) => Wall >= end && Since(end - wait) + Tolerance >= wait;

    /// <summary>Returns the time that has certainly passed since the wall clock last showed a date.</summary>
    public TimeSpan Since(DateTimeOffset date)
    {
        // Each jump begins a period with a constant clock offset. Find the last period in which the clock showed the date.
        var periodEnd = Reached + Tolerance;
        for (var i = Jumps.Length - 1; i >= 0; i--)
        {
            // Records round their dates down, so a date from just after a jump can seem to be before it.
            var moment = date - Jumps[i].Ahead;
            if (moment >= Jumps[i].At - Tolerance && moment <= periodEnd)
            {
                return Counted - moment;
            }

            periodEnd = Jumps[i].At;
        }

        // If the clock has jumped over the date, the time counts from that jump.
        for (var i = Jumps.Length - 1; i > 0; i--)
        {
            var before = Jumps[i].At + Jumps[i - 1].Ahead;
            var after = Jumps[i].At + Jumps[i].Ahead;
            if (date >= Min(before, after) && date <= Max(before, after))
            {
                return Counted - Jumps[i].At;
            }
        }

        if (date > Wall)
        {
            return TimeSpan.Zero;
        }

        // The date is before the first call. The clock's value at that time is unknown, so assume its lowest offset.
        var beforeFirstCall = Jumps[0].At - date + Jumps.Min(jump => jump.Ahead);
        return Counted - Jumps[0].At + Max(beforeFirstCall, TimeSpan.Zero);
    }

    // Returns the jumps, with a new one if the wall clock's offset has changed since the last call. The new jump gets
    // the earliest possible time, so that it covers every date that the clock has shown since.
    private ClockJump[] RecordJump(DateTimeOffset reached, TimeSpan ahead)
    {
        var hasFutureJumps = Jumps.Length > 1 && Jumps[^1].At > reached;
        var pastJumps = hasFutureJumps ? [Jumps[0], .. Jumps.Skip(1).Where(jump => jump.At <= reached)] : Jumps;
        var isUnchanged = (ahead - pastJumps[^1].Ahead).Duration() < Tolerance;

        // The first jump is always kept. At the limit, the oldest of the others make room for the new one.
        var newestJumps = pastJumps.Skip(1).TakeLast(MaxJumps - 2);
        return isUnchanged ? pastJumps : [pastJumps[0], .. newestJumps, new ClockJump(Min(reached, Reached), ahead)];
    }

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private static DateTimeOffset Max(DateTimeOffset one, DateTimeOffset other) => one > other ? one : other;

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private static DateTimeOffset Min(DateTimeOffset one, DateTimeOffset other) => one < other ? one : other;
}
