namespace Strongroom.Store.Commits;

/// <summary>Applies other HSMs' commits on its own thread, so reads never wait for own commits or the disk.</summary>
/// <param name="applied">Called after a read has found new commits.</param>
/// <param name="fail">Called with the cause for which the store must stop.</param>
internal sealed class Follower(VerifiedStore state, Task<StoreException> stopped, Action applied, Action<StoreException> fail, CancellationToken stop)
    : IAsyncDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    private readonly SharedRequests _reads = new();
    private readonly SemaphoreSlim _wake = new(0);
    private Task _running = Task.CompletedTask;

    /// <summary>Is called when a read begins. Its result is called if the read succeeds.</summary>
    public Func<Action> OnReadStarted { get; set; } = () => () => { };

    public void Start() =>
        _running = Task.WhenAll(
            Task.Factory.StartNew(Run, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default),
            Task.Run(WatchAsync, CancellationToken.None)
        );

    /// <summary>Applies all commits that any HSM made before this call. They are not in the anchor yet.</summary>
    /// <exception cref="StoreException">The store can't be read now, or has stopped.</exception>
    public Task ReadAsync() => _reads.RequestStepAsync(_wake, stopped);

    /// <summary>Waits until both loops have ended. The caller must cancel the stop token first.</summary>
    public async ValueTask DisposeAsync()
    {
        await _running;
        _wake.Dispose();
    }

    private void Run()
    {
        try
        {
            while (!stopped.IsCompleted)
            {
                _wake.Wait(stop);
                if (_reads.TakeWaitingCallers() is { } read)
                {
                    CatchUpAndAnswer(read);
                }
            }
        }
        catch (Exception fault)
        {
            Fail(fault);
        }
    }

    private void CatchUpAndAnswer(TaskCompletionSource request)
    {
        var before = state.Current;
        try
        {
            var onSuccess = OnReadStarted();
            state.CatchUp(stop);
            onSuccess();
            request.SetResult();
        }
        catch (StoreException temporary) when (!temporary.Fatal)
        {
            request.SetException(temporary);
        }

        if (!ReferenceEquals(state.Current, before))
        {
            applied();
        }
    }

    // Reads the store when it reports commits of other HSMs. If the store does not answer, waits and tries again.
    private async Task WatchAsync()
    {
        try
        {
            while (!stopped.IsCompleted)
            {
                try
                {
                    await state.Watch.WaitAsync(stop);
                    await ReadAsync();
                }
                catch (StoreException temporary) when (!temporary.Fatal)
                {
                    await Task.Delay(RetryDelay, stop);
                }
            }
        }
        catch (Exception fault)
        {
            Fail(fault);
        }
    }

    // Stops the store, which would otherwise miss other HSMs' commits. A stopped store keeps its first cause.
    private void Fail(Exception fault) => fail(fault as StoreException ?? new StoreException($"following other HSMs' commits failed: {fault.Message}", fault));
}
