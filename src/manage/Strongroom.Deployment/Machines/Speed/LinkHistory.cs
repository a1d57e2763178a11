namespace Strongroom.Deployment.Machines.Speed;

/// <summary>
/// Judges the link to one machine by its last rounds of handshakes. Like <see cref="DiskHistory"/>, it recovers slowly. A handshake without any answer does
/// not count, because other findings name a machine that is away.
/// </summary>
internal sealed class LinkHistory
{
    private const int SlowRounds = 4;
    private const int LossyRounds = 3;
    private const int KeptRounds = 15;
    private const int NewRounds = 5;

    private static readonly TimeSpan Slow = TimeSpan.FromMilliseconds(150);
    private static readonly TimeSpan Quick = TimeSpan.FromMilliseconds(120);

    private readonly Queue<(TimeSpan? Time, int Lost, int Answered)> _rounds = new();
    private bool _isLong;
    private bool _isLossy;
    private int _roundsSinceSlow;

    public bool IsSlow => IsAnswering && (_isLong || _isLossy);

    /// <summary>Whether it has just become slow. The other machine may not know yet whether all its links are slow.</summary>
    public bool IsNewlySlow => _roundsSinceSlow is > 0 and <= NewRounds;

    /// <summary>Whether the machine has answered in one of the last rounds.</summary>
    public bool IsAnswering => _rounds.TakeLast(SlowRounds).Any(round => round.Answered > 0);

    /// <summary>The shortest of the last round trips.</summary>
    public TimeSpan? Time => _rounds.TakeLast(SlowRounds).Min(round => round.Time);

    /// <summary>The number of handshakes for the next round. More are needed to tell a lossy link from one lost packet.</summary>
    public int Handshakes => _rounds.Any(round => round.Lost > 0) ? 10 : 2;

    /// <summary>Returns the most handshakes that any link needs. All links get that many.</summary>
    /// <remarks>One link's packet loss may come from this machine's network, and so affect all links.</remarks>
    public static int HandshakesFor(IEnumerable<LinkHistory> links) => links.Select(link => link.Handshakes).DefaultIfEmpty().Max();

    public void Add(RoundTrip?[] trips)
    {
        var lostTrips = trips.Count(trip => trip is { Time: null });
        var answeredTrips = trips.Count(trip => trip is not null);
        _rounds.Enqueue((trips.Min(trip => trip?.Time), lostTrips, answeredTrips));
        if (_rounds.Count > KeptRounds)
        {
            _rounds.Dequeue();
        }

        // Loss must span several rounds, because a cut and restored link loses packets in only one or two.
        var roundsWithLoss = _rounds.Count(round => round.Lost > 0);
        var lost = _rounds.Sum(round => round.Lost);
        var answered = _rounds.Sum(round => round.Answered);
        var hasLostFivePercent = lost * 20 >= answered;
        var becomesLossy = roundsWithLoss >= LossyRounds && hasLostFivePercent;
        var becomesLong = _rounds.TakeLast(SlowRounds).Count(round => round.Time >= Slow) == SlowRounds;

        // A lossy or long link recovers only when at most one of the kept rounds is bad.
        _isLossy = _isLossy ? roundsWithLoss > 1 : becomesLossy;
        _isLong = _isLong ? _rounds.Count(round => round.Time >= Quick) > 1 : becomesLong;
        _roundsSinceSlow = _isLong || _isLossy ? Math.Min(_roundsSinceSlow, NewRounds) + 1 : 0;
    }

    public string Describe(string machine)
    {
        if (!_isLossy)
        {
            return $"a round trip to {machine} takes {RoundTrip.FormatTime(Time ?? default)}";
        }

        return $"{_rounds.Sum(round => round.Lost)} of {_rounds.Sum(round => round.Answered)} connections to {machine} have lost a packet";
    }
}
