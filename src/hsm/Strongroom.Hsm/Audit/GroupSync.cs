namespace Strongroom.Hsm.Audit;

// Group commit: one thread calls fsync for all waiting callers. Callers that arrive during an fsync wait for the next one.
internal sealed class GroupSync : IDisposable
{
    private readonly Func<long> _sync;
    private readonly Thread _thread;
    private readonly object _monitor = new();
    private TaskCompletionSource _nextRound = NewRound(); // guarded by _monitor; completes with the next fsync
    private bool _hasWaiters; // guarded by _monitor
    private bool _stopped; // guarded by _monitor
    private long _durable; // written by the thread, read by every thread; an outdated value only causes an unnecessary wait

    /// <param name="sync">Fsyncs everything that was appended so far, and returns the position up to which it is durable.</param>
    public GroupSync(Func<long> sync)
    {
        _sync = sync;
        _thread = new Thread(Run) { Name = "audit fsync", IsBackground = true };
        _thread.Start();
    }

    public long SyncCount { get; private set; }

    /// <summary>Completes when everything up to this position is durable.</summary>
    public ValueTask WaitAsync(long position)
    {
        if (Volatile.Read(ref _durable) >= position)
        {
            return ValueTask.CompletedTask;
        }

        lock (_monitor)
        {
            ObjectDisposedException.ThrowIf(_stopped, this);
            _hasWaiters = true;
            Monitor.Pulse(_monitor);
            return new ValueTask(_nextRound.Task);
        }
    }

    public void Dispose()
    {
        lock (_monitor)
        {
            _stopped = true;
            Monitor.Pulse(_monitor);
        }

        _thread.Join();
    }

    private static TaskCompletionSource NewRound() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The thread's loop: one fsync for each group of waiters. After Dispose, it ends when nobody waits.
    private void Run()
    {
        while (true)
        {
            TaskCompletionSource round;
            lock (_monitor)
            {
                while (!_hasWaiters && !_stopped)
                {
                    Monitor.Wait(_monitor);
                }

                if (!_hasWaiters)
                {
                    return;
                }

                round = _nextRound;
                _nextRound = NewRound();
                _hasWaiters = false;
            }

            try
            {
                Volatile.Write(ref _durable, _sync());
                SyncCount++;
                round.SetResult();
            }
            catch (Exception e) when (e is IOException or AuditFailedException)
            {
                round.SetException(new AuditFailedException($"the audit log could not be made durable: {e.Message}", e));
            }
        }
    }
}
