using Microsoft.Extensions.Logging;
using Strongroom.Hsm.Audit;
using Strongroom.HsmHost.RootsOfTrust.Shares;
using Strongroom.Store;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>
/// Runs the steps of an HSM's life cycle one at a time. A request that arrives while the HSM starts waits until the start is complete. A
/// step is refused if the caller made an error, or if the store or a disk is temporarily unavailable. Any other exception in a step means
/// that this HSM must stop.
/// </summary>
/// <param name="watchesStore">Whether <see cref="Clusters.ClusterService"/> watches the store and the audit log, and stops the HSM if one of them is
/// permanently broken.</param>
internal sealed class StepRunner(ILogger logger, TimeProvider clock, Func<bool> watchesStore, Action stopServing) : IAsyncDisposable
{
    private readonly TaskCompletionSource<string> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly SemaphoreSlim _stepLock = new(1, 1);
    private volatile bool _isStopping;

    /// <summary>Completes with the reason when the HSM has failed permanently.</summary>
    public Task<string> Failed => _failed.Task;

    /// <summary>Whether the HSM is stopping, so that no more steps can run.</summary>
    public bool IsStopping => _isStopping;

    /// <exception cref="NotNowException">The step was refused, or the HSM has failed.</exception>
    /// <exception cref="IdentityException">The step was refused.</exception>
    public async Task<T> RunAsync<T>(Func<Task<T>> step, CancellationToken cancel)
    {
        await _stepLock.WaitAsync(cancel);
        try
        {
            RequireNoFailure();
            return await step();
        }
        catch (Exception e) when (PassingFault.IsTemporary(e) || (e is StoreException or AuditFailedException && watchesStore()))
        {
            // If the store or the log is broken for good, their watcher stops the HSM.
            throw new NotNowException($"{PassingFault.Describe(e)}. Try again later");
        }
        catch (Exception e) when (e is not (IdentityException or ShareException or NotNowException or OperationCanceledException))
        {
            Fail(e);
            throw new NotNowException($"this HSM has failed: {e.Message}");
        }
        finally
        {
            _stepLock.Release();
        }
    }

    public Task RunAsync(Func<Task> step, CancellationToken cancel) =>
        RunAsync(
            async () =>
            {
                await step();
                return true;
            },
            cancel
        );

    /// <summary>Runs a step after a delay, unless the HSM has stopped or failed by then.</summary>
    public async Task RunLaterAsync(TimeSpan delay, Func<Task> step, CancellationToken cancel)
    {
        try
        {
            await Task.Delay(delay, clock, cancel);
            await RunAsync(step, cancel);
        }
        catch (Exception ended) when (ended is NotNowException or OperationCanceledException)
        {
            // This HSM is stopping, or has failed and logged the reason.
        }
    }

    /// <exception cref="NotNowException">The HSM has failed.</exception>
    public void RequireNoFailure()
    {
        if (Failed.IsCompleted)
        {
            throw new NotNowException($"this HSM has failed: {Failed.Result}");
        }
    }

    // Marks the HSM as failed for good, logs the error, and stops serving. Does nothing while the HSM stops anyway.
    public void Fail(Exception e)
    {
        if (_isStopping)
        {
            return;
        }

        // Log stack traces only for unexpected errors. If the store is damaged or a self-test failed, the message is sufficient.
        var isExpected = e is StateException or StoreException or CryptoException or IOException or AuditFailedException;
        Log.Failed(logger, e.Message, isExpected ? null : e);
        if (TryFail(ProtocolText.Cut(e.Message)))
        {
            stopServing();
        }
    }

    /// <summary>Makes the HSM fail for a reason that is not an error, such as its erasure.</summary>
    /// <returns>False if the HSM had already failed.</returns>
    public bool TryFail(string cause) => _failed.TrySetResult(cause);

    /// <summary>Waits for the running step, and prevents further steps.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stepLock.WaitAsync();
        _isStopping = true;
    }
}
