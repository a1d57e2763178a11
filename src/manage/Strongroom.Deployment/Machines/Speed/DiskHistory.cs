namespace Strongroom.Deployment.Machines.Speed;

/// <summary>Judges a disk by its last syncs. It becomes slow within seconds, but recovers only after half a minute, so that the verdict does not flap.</summary>
internal sealed class DiskHistory
{
    private const int SlowRounds = 4;
    private const int KeptRounds = 15;

    private static readonly TimeSpan Slow = TimeSpan.FromMilliseconds(150);
    public static readonly TimeSpan Quick = TimeSpan.FromMilliseconds(100);

    private readonly Queue<TimeSpan> _times = new();

    public bool IsSlow { get; private set; }

    /// <summary>The median of the last syncs.</summary>
    public TimeSpan Sync => _times.TakeLast(SlowRounds).Order().ElementAtOrDefault(Math.Min(_times.Count, SlowRounds) / 2);

    public void Add(TimeSpan time)
    {
        _times.Enqueue(time);
        if (_times.Count > KeptRounds)
        {
            _times.Dequeue();
        }

        // The disk becomes slow after several slow syncs in a row. It recovers when all but one are quick.
        var becomesSlow = _times.TakeLast(SlowRounds).Count(sync => sync >= Slow) == SlowRounds;
        var staysSlow = _times.Count(sync => sync >= Quick) > 1;
        IsSlow = IsSlow ? staysSlow : becomesSlow;
    }
}
