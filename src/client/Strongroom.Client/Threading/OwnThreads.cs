namespace Strongroom.Client.Threading;

/// <summary>
/// Threads that run the work of key stores instead of the thread pool. Libraries for JWT, CMS and XML sign synchronously, so all threads of
/// the pool may be waiting for the client. Work that has entered this context stays in it, including its timers and its background work.
/// A plain <see cref="HsmClient"/> uses the thread pool, which saves asynchronous servers a change of threads.
/// </summary>
/// <remarks>
/// In this project, await with <see cref="Awaiting.InContext(Task)"/>, and take timers from <see cref="Time"/>. Work may block here, because
/// another thread starts if more work is waiting.
/// </remarks>
internal sealed class OwnThreads : SynchronizationContext
{
    private static readonly TimeSpan IdleLifetime = TimeSpan.FromSeconds(20);
    private static readonly OwnThreads Context = new();

    // Guards itself and the two fields below, and wakes idle threads.
    private readonly Queue<(SendOrPostCallback Run, object? State)> _work = new();
    private int _idle;
    private bool _isWaking;

    public static bool AreCurrent => Current == Context;

    /// <summary>Whether this is a thread of the program that will block until its call ends. It can send the request itself.</summary>
    [field: ThreadStatic]
    public static bool IsBlockingCaller { get; private set; }

    public static TimeProvider Time => AreCurrent ? OwnTimers.Shared : TimeProvider.System;

    /// <summary>Starts a call in this context, and waits until it ends.</summary>
    public static T RunBlocking<T>(Func<Task<T>> call)
    {
        Task<T> task;
        IsBlockingCaller = true;
        try
        {
            task = RunInContext(call);
        }
        finally
        {
            IsBlockingCaller = false;
        }

        if (!task.IsCompleted)
        {
            var caller = new BlockedCaller();
            RunInContext(() => RunWhenDone(task, caller.Wake));
            caller.Wait();
        }

        return task.GetAwaiter().GetResult();
    }

    /// <summary>Starts a call on the client's own threads. The caller's continuations run on other threads.</summary>
    /// <remarks>A blocking wait for the task works even if the thread pool is exhausted.</remarks>
    public static Task<T> CallAsync<T>(Func<Task<T>> call) =>
        RunInContext(() =>
        {
            var inner = call();
            var outer = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
            RunWhenDone(inner, () => outer.SetFromTask(inner));
            return outer.Task;
        });

    /// <summary>Runs a function on the calling thread, in this context.</summary>
    public static T RunInContext<T>(Func<T> function)
    {
        var previousContext = Current;
        SetSynchronizationContext(Context);
        try
        {
            return function();
        }
        finally
        {
            SetSynchronizationContext(previousContext);
        }
    }

    /// <summary>Like <see cref="Task.Run(Func{Task})"/>, but the work stays in this context if the caller is in it.</summary>
    public static Task Start(Func<Task> work) =>
        Start(async () =>
        {
            await work().InContext();
            return true;
        });

    /// <inheritdoc cref="Start(Func{Task})"/>
    public static Task<T> Start<T>(Func<Task<T>> work)
    {
        if (!AreCurrent)
        {
            return Task.Run(work);
        }

        // The work can outlive the request that starts it. So it must not capture that request's AsyncLocal values.
        using var detached = ExecutionContext.SuppressFlow();
        return LaterAsync();

        async Task<T> LaterAsync()
        {
            await Task.Yield();
            return await work().InContext();
        }
    }

    /// <summary>Runs work on one of these threads, wherever the caller runs.</summary>
    public static void Queue(SendOrPostCallback work, object? state) => Context.Post(work, state);

    public static Task DelayAsync(TimeSpan time, CancellationToken cancel) => Task.Delay(time, Time, cancel);

    public override void Post(SendOrPostCallback d, object? state)
    {
        using (new FirmLock(_work))
        {
            _work.Enqueue((d, state));
            WakeOne();
        }
    }

    public override SynchronizationContext CreateCopy() => this;

    private static Task RunWhenDone(Task task, Action action)
    {
        task.InContext().GetAwaiter().UnsafeOnCompleted(action);
        return task;
    }

    // Wakes or starts one thread if work waits. That thread wakes the next, so short bursts need few threads.
    private void WakeOne()
    {
        if (_isWaking || _work.Count == 0)
        {
            return;
        }

        _isWaking = true;
        if (_idle > 0)
        {
            Monitor.Pulse(_work);
            return;
        }

        try
        {
            new Thread(RunWorkLoop) { IsBackground = true, Name = "Strongroom" }.UnsafeStart();
        }
        catch (OutOfMemoryException)
        {
            // The system allows no more threads, so the work waits for one that exists.
            _isWaking = false;
        }
    }

    private void RunWorkLoop()
    {
        SetSynchronizationContext(this);
        var isNewThread = true;
        while (RunNext(isNewThread))
        {
            isNewThread = false;
        }
    }

    // Waits for one item of work and runs it. Returns false if none has come for IdleLifetime.
    private bool RunNext(bool isNewThread)
    {
        (SendOrPostCallback Run, object? State) next;
        lock (_work)
        {
            if (isNewThread)
            {
                _isWaking = false; // WakeOne has started this thread, and may now wake another one.
            }

            var hasTimedOut = false;
            while (!_work.TryDequeue(out next))
            {
                if (hasTimedOut)
                {
                    return false;
                }

                _idle++;
                hasTimedOut = !Monitor.Wait(_work, IdleLifetime);
                _idle--;
                _isWaking = false;
            }

            WakeOne();
        }

        next.Run(next.State);
        return true;
    }
}
