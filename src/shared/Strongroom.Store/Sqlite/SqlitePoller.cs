using Strongroom.Files;

namespace Strongroom.Store.Sqlite;

/// <summary>
/// Notices commits of other processes with PRAGMA data_version, which reads a number in shared memory. It also checks the files when
/// nothing is being written: at each tick whether they are still the opened files, and every second whether another program has written to
/// them. After a temporary fault, such as a full disk, it tries again at the next tick.
/// </summary>
/// <param name="checkFiles">Throws if a file of the database was replaced (<see cref="SqliteFiles.Check"/>).</param>
/// <param name="reader">Disposed together with this object.</param>
/// <param name="first">The revision of the store when it was opened.</param>
internal sealed class SqlitePoller(Action checkFiles, WriteLockFile lockFile, SqliteReader reader, Revision first, SqliteStoreOptions options)
    : IAsyncDisposable
{
    private static readonly TimeSpan FileCheckInterval = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stop = new();
    private Task _loop = Task.CompletedTask;

    // Replaced by the loop. A waiting caller takes the current source before it compares the revision, so that it can't miss a commit.
    private volatile TaskCompletionSource _nextCommit = NewSource();
    private long _newestRevision = first.Value;
    private volatile StoreException? _fault;

    // Used only by the loop. The initial value makes the first comparison find all commits since the store was opened.
    private long _version = -1;
    private long _filesCheckedAt = options.Clock.GetTimestamp();

    public void Start() => _loop = Task.Run(LoopAsync);

    /// <summary>Waits until the store has a newer revision.</summary>
    /// <exception cref="StoreException">The loop has ended for this reason.</exception>
    public async ValueTask WaitForNewerAsync(Revision revision, CancellationToken cancel)
    {
        while (true)
        {
            var nextCommit = _nextCommit; // taken before the checks, so that a commit just after them still ends the wait
            if (_fault is { } fault)
            {
                throw fault;
            }
            if (Volatile.Read(ref _newestRevision) > revision.Value)
            {
                return;
            }
            await nextCommit.Task.WaitAsync(cancel);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _loop;
        reader.Dispose();
        _stop.Dispose();
    }

    private static TaskCompletionSource NewSource() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task LoopAsync()
    {
        using var timer = new PeriodicTimer(options.PollInterval, options.Clock);

        // Stop by disposing the timer. A cancellation would throw, and a process's first stack trace costs 20 ms.
        using var stopping = _stop.Token.Register(timer.Dispose);
        try
        {
            do
            {
                Poll();
            } while (await timer.WaitForNextTickAsync(CancellationToken.None));
        }
        catch (Exception failure)
        {
            // Nobody awaits this task until the store closes. So pass the error to the callers that wait for commits.
            _fault = failure as StoreException ?? new StoreException($"looking for other HSMs' commits failed: {failure.Message}", failure);
            _nextCommit.TrySetResult();
        }
    }

    // Publishes new commits. Once a second, also checks that no other program has written to the files.
    private void Poll()
    {
        try
        {
            checkFiles();
            var version = reader.ReadDataVersion();
            if (version != _version)
            {
                PublishRevision(reader.ReadRevision());
                _version = version; // set only after success, so that the next attempt finds the same commits again
            }
            var isCheckDue = options.Clock.GetElapsedTime(_filesCheckedAt) >= FileCheckInterval;
            if (isCheckDue && lockFile.TryTake())
            {
                _filesCheckedAt = options.Clock.GetTimestamp();
                try
                {
                    checkFiles(); // again, because the next call reads the shared memory, which may now be truncated
                    lockFile.CheckFilesUnchanged();
                }
                finally
                {
                    lockFile.ReleaseLock();
                }
            }
        }
        catch (Exception temporary) when (temporary is StoreException { Fatal: false } || (temporary is IOException write && DiskRoom.IsMissing(write)))
        {
            // Ignored here, because requests that need the store report the fault.
        }
    }

    private void PublishRevision(Revision revision)
    {
        Volatile.Write(ref _newestRevision, revision.Value);
        var waiters = _nextCommit;
        _nextCommit = NewSource();
        waiters.TrySetResult();
    }
}
