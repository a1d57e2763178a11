using Strongroom.Aws.Records;
using Strongroom.Kms.Machines;

namespace Strongroom.Kms;

/// <summary>Knows whether the KMS serves, and lets calls wait until it does. <see cref="KmsRunner"/> changes it, and all threads read it.</summary>
internal sealed class KmsAvailability : IDisposable
{
    private static readonly TimeSpan MaxCallWait = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan BriefWait = TimeSpan.FromSeconds(0.5);

    private readonly SemaphoreSlim _wake = new(0);

    // Replaced when the KMS starts or stops serving. Calls await it.
    private volatile TaskCompletionSource<RunningKms> _serving = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The last value of _serving for which a call has waited until its time was over.
    private volatile Task? _timedOutWait;
    private volatile KmsOutage _outage = KmsOutage.Starting;
    private volatile RecordSync? _sync;

    /// <inheritdoc cref="KmsServer.Records"/>
    public DeploymentRecords? Records { get; set; }

    /// <summary>Applies only while <see cref="Running"/> is null.</summary>
    public KmsOutage Outage
    {
        get => _outage;
        set => _outage = value;
    }

    /// <summary>True if the deployment has no KMS, as far as is known.</summary>
    public bool IsAbsent
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Null unless the KMS serves and keeps the deployment's records.</summary>
    public RecordSync? Sync
    {
        get => _sync;
        set => _sync = value;
    }

    /// <summary>Completes when the KMS serves.</summary>
    public Task<RunningKms> Serving => _serving.Task;

    /// <summary>Null while the KMS does not serve.</summary>
    public RunningKms? Running => Serving is { IsCompletedSuccessfully: true, Result: var running } ? running : null;

    public bool IsStarting => _sync is null && _outage.Obstacle == KmsObstacle.Starting;

    /// <inheritdoc cref="KmsServer.Status"/>
    public (bool IsServing, string Text) ReadStatus()
    {
        if (Running is not { } running)
        {
            return (false, _outage.Text);
        }

        if (running.Api.Trouble is { } trouble)
        {
            return (false, trouble);
        }

        string?[] parts = [running.Work.KeyCount == 1 ? "1 key" : $"{running.Work.KeyCount} keys", running.Api.Advice];
        return (true, string.Join("; ", parts.OfType<string>()));
    }

    public void BeginServing(RunningKms running) => _serving.TrySetResult(running);

    public void EndServing()
    {
        _sync = null;
        _serving = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <exception cref="AwsException">The KMS still does not serve after a few seconds.</exception>
    public async Task<KmsApi> WaitAsync(CancellationToken cancel)
    {
        var serving = _serving.Task;
        if (!serving.IsCompleted)
        {
            Wake();

            // After one call has timed out, later calls wait only briefly if clients can try another server.
            var isKnownOutage = _timedOutWait == serving && Records?.Local.Home == RecordHome.SharedKms && !IsStarting;
            await Task.WhenAny(serving, Task.Delay(isKnownOutage ? BriefWait : MaxCallWait, cancel));
            var hasTimedOut = !serving.IsCompleted && !cancel.IsCancellationRequested;
            _timedOutWait = hasTimedOut ? serving : _timedOutWait;
        }

        return serving.IsCompletedSuccessfully ? (await serving).Api : throw KmsErrors.Unavailable(_outage.Sentence);
    }

    public async Task<RecordSync> AwaitSyncAsync(CancellationToken cancel)
    {
        await WaitAsync(cancel);
        return _sync ?? throw KmsErrors.Unavailable(_outage.Sentence);
    }

    /// <summary>Pauses between attempts to start the KMS. <see cref="Wake"/> or cancellation ends the pause.</summary>
    public async Task PauseAsync(TimeSpan length, CancellationToken stop) =>
        await ((Task)_wake.WaitAsync(length, stop)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    public void Wake()
    {
        if (_wake.CurrentCount == 0)
        {
            _wake.Release();
        }
    }

    public void Dispose() => _wake.Dispose();
}
