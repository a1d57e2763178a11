using Strongroom.Files;
using Strongroom.Store.Commits;

namespace Strongroom.Store;

/// <summary>
/// Keeps a server that shares a store from answering from outdated data. It may answer only if it has applied a read that began less than a limit ago. The
/// clock also counts time in which the process was stopped. So a revocation takes effect everywhere within the limit. An idle server does not read the
/// store. A busy one reads it before the time is over, so that no call has to wait.
/// </summary>
public sealed class Freshness
{
    // Callers are sent to another server after this time. A distant store gets longer.
    private static readonly TimeSpan MinWait = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    // If a read takes this long, the server also reads between rare calls.
    private static readonly TimeSpan SlowRead = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan IdleAfter = TimeSpan.FromSeconds(10);

    private readonly Follower _follower;
    private readonly BootClock _clock;

    // All times are in ticks since boot. Any thread writes them.
    private long _lastReadStartedAt;
    private long _averageReadTicks;
    private long _lastCallAt;
    private long _waitingSince; // 0 unless a caller has begun to wait since the last read
    private int _isReading;

    /// <param name="store">A store that was opened just now. Create at most one Freshness for each store.</param>
    public Freshness(SealedStore store, BootClock clock)
    {
        _follower = store.Committer.Follower;
        _clock = clock;
        _lastReadStartedAt = clock.Now.Ticks;
        _follower.OnReadStarted = BeginRead;
    }

    /// <summary>The time since the newest applied read began.</summary>
    public TimeSpan Age => _clock.Now - new TimeSpan(Volatile.Read(ref _lastReadStartedAt));

    private TimeSpan AverageReadTime => new(Volatile.Read(ref _averageReadTicks));

    /// <summary>Whether the last read's age is below the limit. If it nears the limit, starts another read.</summary>
    public bool IsWithin(TimeSpan limit)
    {
        var age = Age;
        if (AverageReadTime > SlowRead)
        {
            Volatile.Write(ref _lastCallAt, _clock.Now.Ticks); // keeps the background reads of a slow store going
        }

        if (age > RenewalAge(limit) && age < limit)
        {
            ReadInBackground(limit);
        }

        return age < limit;
    }

    /// <summary>Applies all commits that any server made before this call, unless that takes too long.</summary>
    /// <param name="patience">
    /// How long callers wait for a silent store, counted from the first caller's wait. Overload extends this time.
    /// When it is over, each caller waits only briefly.
    /// </param>
    /// <returns>False if the store has not answered in time.</returns>
    /// <exception cref="StoreException">The store can't be read now, or has stopped.</exception>
    public async ValueTask<bool> TryReadAsync(TimeSpan limit, TimeSpan patience, CancellationToken cancel)
    {
        var now = _clock.Now.Ticks;
        var firstWaitAt = Interlocked.CompareExchange(ref _waitingSince, now, 0); // 0: this caller is the first to wait
        var alreadyWaited = new TimeSpan(firstWaitAt == 0 ? 0 : now - firstWaitAt);
        var patienceLeft = patience - alreadyWaited;

        // Even a brief wait must cover two reads: the one that has already begun, and the caller's own.
        var briefWait = new TimeSpan(Math.Clamp(4 * AverageReadTime.Ticks, MinWait.Ticks, MaxWait.Ticks));
        using var deadline = patienceLeft > briefWait ? new AnswerDeadline(patienceLeft, cancel) : null;
        try
        {
            await (deadline is null ? ReadAsync().WaitAsync(briefWait, cancel) : ReadAsync().WaitAsync(deadline.Token));
        }
        catch (Exception late) when (late is (TimeoutException or OperationCanceledException) && !cancel.IsCancellationRequested)
        {
            return false;
        }

        if (AverageReadTime > SlowRead)
        {
            ReadInBackground(limit);
        }

        return true;
    }

    /// <inheritdoc cref="Follower.ReadAsync"/>
    public Task ReadAsync() => _follower.ReadAsync();

    // Returns the action that records a successful read. Age counts from now, not from the request for this read.
    // With a distant store, the time between the two could use up the whole age limit.
    private Action BeginRead()
    {
        var began = _clock.Now.Ticks;
        return () =>
        {
            Volatile.Write(ref _lastReadStartedAt, began);
            Volatile.Write(ref _waitingSince, 0);

            // A moving average. One long read, such as that during an election, must not count fully.
            var took = Math.Min(_clock.Now.Ticks - began, MaxWait.Ticks / 4);
            Volatile.Write(ref _averageReadTicks, ((3 * AverageReadTime.Ticks) + took) / 4);
        };
    }

    // The age at which the next read starts. That read should end at half the limit, but not start before a quarter.
    private TimeSpan RenewalAge(TimeSpan limit) => new(Math.Max(limit.Ticks / 4, (limit.Ticks / 2) - AverageReadTime.Ticks));

    private void ReadInBackground(TimeSpan limit)
    {
        if (Interlocked.Exchange(ref _isReading, 1) == 0)
        {
            _ = KeepReadingAsync(limit);
        }
    }

    // Reads once when the next read is due. With a slow store, repeats that until the server is idle.
    private async Task KeepReadingAsync(TimeSpan limit)
    {
        try
        {
            do
            {
                // Waits until the next read is due, but only briefly, because admins can lower the limit.
                var dueIn = RenewalAge(limit) - Age;
                await Task.Delay(new TimeSpan(Math.Clamp(dueIn.Ticks, 0, MinWait.Ticks * 2)));
                await ReadAsync();
            } while (AverageReadTime > SlowRead && _clock.Now.Ticks - Volatile.Read(ref _lastCallAt) < IdleAfter.Ticks);
        }
        catch (StoreException)
        {
            // Once the last read is too old, each caller reads the store itself and gets this error.
        }
        finally
        {
            Volatile.Write(ref _isReading, 0);
        }
    }
}
