using System.Text.Json.Nodes;
using Strongroom.Files;

namespace Strongroom.AuditReceivers;

/// <summary>
/// Sends the audit log or the trail to one receiver, in order and at least once. It reads the log's files, so it never delays a call. One loop runs
/// the steps, and any thread can read the properties.
/// </summary>
/// <param name="receiver">The forwarder disposes it.</param>
/// <param name="log">The forwarder disposes it.</param>
/// <param name="report">Gets each rejection, and each failure that differs from the one before.</param>
public sealed class Forwarder(string name, IReceiver receiver, IForwardedLog log, Action<string> report, TimeProvider time) : IAsyncDisposable
{
    private const int MaxBatch = 500;
    private static readonly TimeSpan SaveEvery = TimeSpan.FromSeconds(1);
    private static readonly RetryPause FirstRetry = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(30));

    private readonly CancellationTokenSource _stop = new();
    private readonly List<ForwardedMessage> _unsent = [];
    private Task _work = Task.CompletedTask;
    private RetryPause _retry = FirstRetry;
    private int _batchSize = MaxBatch;
    private long _savedAt;
    private bool _hasSaveFailed;
    private long _rejectedAt;
    private ulong _rejected;
    private ulong _failures;
    private volatile string? _failure;

    public string Name => name;

    /// <summary>The pause at the end of the log.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Why the last step has failed. Null if it has succeeded.</summary>
    public string? Failure => _failure;

    /// <summary>The number of failed steps since the start.</summary>
    public ulong Failures => Volatile.Read(ref _failures);

    /// <summary>The number of rejected records since the start.</summary>
    public ulong Rejected => Volatile.Read(ref _rejected);

    /// <summary>Whether the receiver has rejected a record within the last day.</summary>
    public bool IsRejecting => Rejected > 0 && time.GetElapsedTime(Volatile.Read(ref _rejectedAt)) < TimeSpan.FromDays(1);

    /// <summary>Repeats the steps until the forwarder is disposed.</summary>
    public void Start() => _work = Task.Run(() => Background.RepeatAtOwnPaceAsync(time, StepAsync, _stop.Token));

    /// <summary>Sends the next records, and returns the pause before the next step.</summary>
    public async Task<TimeSpan> StepAsync(CancellationToken cancel)
    {
        try
        {
            await SendNextAsync(cancel);
        }
        catch (Exception failed) when (!cancel.IsCancellationRequested)
        {
            // Catch every failure of the log, the network or the CA file. Otherwise forwarding would stop unnoticed.
            return RecordFailure(failed.Message);
        }

        if (_failure is not null)
        {
            report($"{name} takes events again");
        }

        _failure = null;
        _retry = FirstRetry;
        if (time.GetElapsedTime(_savedAt) >= SaveEvery)
        {
            SavePosition();
        }

        return log.IsAtEnd ? Interval : TimeSpan.Zero;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        SavePosition();
        log.Dispose();
        await receiver.DisposeAsync();
        _stop.Dispose();
    }

    private async Task SendNextAsync(CancellationToken cancel)
    {
        if (receiver.MustRepeat)
        {
            await receiver.SendAsync([], cancel); // Resends the records that may have been lost.
        }

        if (_unsent.Count == 0)
        {
            _unsent.AddRange(await log.ReadAsync(MaxBatch, cancel));
        }

        while (_unsent.Count > 0)
        {
            // A failure halves the next batch, and a success doubles it. Small batches isolate a refused record, and
            // arrive in time over a slow link. The size is halved in advance, because TrySendAsync can also throw.
            ForwardedMessage[] batch = [.. _unsent.Take(_batchSize)];
            _batchSize = Math.Max(1, batch.Length / 2);
            if (await TrySendAsync(batch, cancel))
            {
                _unsent.RemoveRange(0, batch.Length);
                _batchSize = 2 * batch.Length;
            }
        }

        _batchSize = MaxBatch;
        log.Acknowledge();
    }

    // Returns false if a refused batch must be split. A single refused record is shortened, or else skipped.
    private async Task<bool> TrySendAsync(ForwardedMessage[] batch, CancellationToken cancel)
    {
        if (await receiver.SendAsync(batch, cancel) is not { } rejection)
        {
            return true;
        }

        // A count means that the receiver accepted the rest. It does not say which, so a retry would duplicate them.
        if (rejection.Count is { } count)
        {
            RecordRejection(count, $"{count} of the {batch.Length} records from {batch[0].Describe()} to {batch[^1].Describe()}", rejection);
            return true;
        }

        if (batch.Length > 1)
        {
            return false;
        }

        var shortened = batch[0].Shorten();
        if (shortened != batch[0])
        {
            return await TrySendAsync([shortened], cancel);
        }

        await SkipAsync(batch[0], rejection, cancel);
        return true;
    }

    // Sends a notice in place of a refused record. If the notice is refused too, throws without skipping the record.
    private async Task SkipAsync(ForwardedMessage refused, Rejection rejection, CancellationToken cancel)
    {
        var json = new JsonObject { ["record"] = refused.Describe() }.ToJsonString();
        var notice = refused with { Time = time.GetUtcNow(), Severity = Severity.Critical, Operation = "RejectedRecord", Json = json };
        if (await receiver.SendAsync([notice], cancel) is not null)
        {
            throw new IOException(rejection.Cause);
        }

        RecordRejection(1, $"the record {refused.Describe()}", rejection);
    }

    private void RecordRejection(int count, string records, Rejection rejection)
    {
        Volatile.Write(ref _rejectedAt, time.GetTimestamp());
        Interlocked.Add(ref _rejected, (ulong)count);
        report($"{name} has rejected {records}: {rejection.Cause}; rejected records stay in the log, and are not sent again");
    }

    // Reports the cause if it is new, and returns the pause before the next attempt.
    private TimeSpan RecordFailure(string cause)
    {
        if (_failure != cause)
        {
            var failedToSend = _unsent.Count > 0 || receiver.MustRepeat;
            var notSent = $"{name} does not accept events: {cause}; they stay in the log and are sent again";
            report(failedToSend ? notSent : $"the events for {name} can't be read: {cause}");
        }

        _failure = cause;
        Interlocked.Increment(ref _failures);
        var pause = _retry.Length;
        _retry = _retry.Next;
        return pause;
    }

    // A failed save is only reported, because sending continues from the position in memory.
    private void SavePosition()
    {
        _savedAt = time.GetTimestamp();
        try
        {
            log.SavePosition();
            _hasSaveFailed = false;
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            if (!_hasSaveFailed)
            {
                report($"the position of {name} can't be saved, so a restart would repeat events: {failed.Message}");
            }

            _hasSaveFailed = true;
        }
    }
}
