namespace Strongroom.Deployment.Machines.Speed;

/// <summary>
/// Judges the link to one machine by its last rounds of handshakes. Like <see cref="DiskHistory"/>, it recovers slowly. A handshake without any answer does
/// not count, because other findings name a machine that is away.
/// </summary>
internal sealed class LinkHistory
{
    private const int SlowRounds = 4;
    private const int LossyRounds = 3;
    private const int QuickRounds = 15;

    private static readonly TimeSpan Slow = TimeSpan.FromMilliseconds(150);
    private static readonly TimeSpan Quick = TimeSpan.FromMilliseconds(120);

    private readonly Queue<(TimeSpan? Time, int Lost, int Answered)> _rounds = new();
    private bool _isLong;
    private bool _isLossy;

    public bool IsSlow => IsAnswering && (_isLong || _isLossy);

    /// <summary>Whether the machine has answered in one of the last rounds.</summary>
    public bool IsAnswering => _rounds.TakeLast(SlowRounds).Any(round => round.Answered > 0);

    /// <summary>The shortest of the last round trips.</summary>
    public TimeSpan? Time => _rounds.TakeLast(SlowRounds).Min(round => round.Time);

    /// <summary>The number of handshakes for the next round. More are needed to tell a lossy link from one lost packet.</summary>
    public int Handshakes => _rounds.Any(round => round.Lost > 0) ? 10 : 2;

    public void Add(RoundTrip?[] trips)
    {
        _rounds.Enqueue((trips.Min(trip => trip?.Time), trips.Count(trip => trip is { Time: null }), trips.Count(trip => trip is not null)));
        if (_rounds.Count > QuickRounds)
        {
            _rounds.Dequeue();
        }

        // When a cut link returns, all handshakes of one or two rounds are repeated.
        var lossy = _rounds.Count(round => round.Lost > 0);
        var lost = _rounds.Sum(round => round.Lost);
        var answered = _rounds.Sum(round => round.Answered);
        _isLossy = _isLossy ? lossy > 1 : lossy >= LossyRounds && lost * 20 >= answered;
        _isLong = _isLong ? _rounds.Count(round => round.Time >= Quick) > 1 : _rounds.TakeLast(SlowRounds).Count(round => round.Time >= Slow) == SlowRounds;
    }

    public string Describe(string machine)
    {
        if (!_isLossy)
        {
            return $"a round trip to {machine} takes {RoundTrip.TextOf(Time ?? default)}";
        }

        return $"{_rounds.Sum(round => round.Lost)} of {_rounds.Sum(round => round.Answered)} connections to {machine} have lost a packet";
    }
}
