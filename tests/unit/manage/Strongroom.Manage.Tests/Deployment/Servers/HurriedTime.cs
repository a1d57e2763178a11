namespace Strongroom.Manage.Tests.Deployment.Servers;

/// <summary>A clock for polling loops. Each short pause ends at once, and counts as seven seconds.</summary>
internal sealed class HurriedTime : TimeProvider
{
    private long _seconds;

    public override long TimestampFrequency => 1;

    /// <summary>Returns the seconds that have passed.</summary>
    public override long GetTimestamp() => Interlocked.Read(ref _seconds);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (dueTime <= TimeSpan.Zero || dueTime > TimeSpan.FromMilliseconds(250))
        {
            return base.CreateTimer(callback, state, dueTime, period);
        }

        Interlocked.Add(ref _seconds, 7);
        return base.CreateTimer(callback, state, TimeSpan.FromMilliseconds(1), period);
    }
}
