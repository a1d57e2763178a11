using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Strongroom.Audit.Following;
using Strongroom.AuditReceivers;
using Strongroom.Files;
using Strongroom.Metrics;

namespace Strongroom.HsmHost.AuditForwarding;

/// <summary>
/// Sends the audit log to one receiver, from the first segment on. Events are sent in order and at least once. The forwarder reads the
/// log's files, so it never delays an operation. If a receiver is slow or unreachable, its events stay in the log until the log's retention
/// removes them.
/// </summary>
internal sealed class Forwarder : IAsyncDisposable
{
    private const int Batch = 500;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan SaveEvery = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    private readonly string _name;
    private readonly IReceiver _receiver;
    private readonly Func<ulong> _lastEvent;
    private readonly string _positionFile;
    private readonly ILogger _logger;
    private readonly AuditFollower _follower;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _work;
    private long _savedAt;
    private uint _reachedSegment;
    private ulong _reached;
    private ulong _sent;
    private ulong _failures;
    private volatile bool _isFailing;

    public Forwarder(ForwardSettings settings, IReceiver receiver, IAuditFeed feed, Func<ulong> lastEvent, string positionFile, ILogger logger)
    {
        (_name, _receiver, _lastEvent, _positionFile, _logger) = (settings.Name, receiver, lastEvent, positionFile, logger);
        var position = ForwardPosition.Read(positionFile);
        (_reachedSegment, _reached) = (position.Segment, position.Sequence);
        _follower = new AuditFollower(feed, position.Segment, position.Sequence);
        _work = Task.Run(RunAsync);
    }

    public Counter Failing => new($"strongroom_audit_forward_failing{{receiver=\"{_name}\"}}", _isFailing ? 1ul : 0, IsGauge: true);

    /// <summary>Returns the metrics of this forwarder.</summary>
    public IEnumerable<Counter> Read()
    {
        var (last, reached) = (_lastEvent(), Volatile.Read(ref _reached));
        yield return new Counter($"strongroom_audit_forward_lag_events{{receiver=\"{_name}\"}}", last - Math.Min(last, reached), IsGauge: true);
        yield return new Counter($"strongroom_audit_forwarded_total{{receiver=\"{_name}\"}}", Volatile.Read(ref _sent));
        yield return new Counter($"strongroom_audit_forward_failures_total{{receiver=\"{_name}\"}}", Volatile.Read(ref _failures));
        yield return Failing;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        try
        {
            SavePosition(isDue: true);
        }
        catch (StateException e)
        {
            Log.ForwardingStopped(_logger, _name, e.Message);
        }

        _follower.Dispose();
        await _receiver.DisposeAsync();
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                var items = await _follower.NextAsync(Batch, _stop.Token);
                if (items.Count == 0)
                {
                    _isFailing = false;
                    await Task.Delay(Pause, _stop.Token);
                    continue;
                }

                await SendAsync(items);
                _reachedSegment = _follower.Segment;
                Volatile.Write(ref _reached, _follower.Last);
                Volatile.Write(ref _sent, _sent + (ulong)items.Count(item => item.Entry is not null));
                SavePosition(Stopwatch.GetElapsedTime(_savedAt) > SaveEvery);
            }
            catch (OperationCanceledException) when (_stop.IsCancellationRequested)
            {
                return;
            }
#pragma warning disable CA1031 // Nothing awaits this loop before the HSM stops. If it ended, events would no longer be forwarded, and nobody would notice.
            catch (Exception e)
            {
                _isFailing = true;
                Log.ForwardingStopped(_logger, _name, e.Message);
                await Task.Delay(MaxWait, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
#pragma warning restore CA1031
        }
    }

    // After a crash, the events after the last saved position are sent again.
    private void SavePosition(bool isDue)
    {
        if (isDue && _reached > 0)
        {
            new ForwardPosition(_reachedSegment, _reached).Write(_positionFile);
            _savedAt = Stopwatch.GetTimestamp();
        }
    }

    // Retries until the receiver has the items. Only the first of several consecutive failures is logged.
    private async Task SendAsync(IReadOnlyList<FollowedItem> items)
    {
        var wait = new RetryPause(TimeSpan.FromSeconds(1), MaxWait);
        for (var attempt = 0; ; attempt++)
        {
            try
            {
                await _receiver.SendAsync([.. items.Select(ForwardedMessage.Of)], _stop.Token);
                _isFailing = false;
                if (attempt > 0)
                {
                    Log.ReceiverTakesAgain(_logger, _name, attempt);
                }

                return;
            }
#pragma warning disable CA1031 // Not only the receiver can fail. For example, the file with its CA may be temporarily unreadable or damaged.
            catch (Exception e) when (!_stop.IsCancellationRequested)
            {
                _isFailing = true;
                Interlocked.Increment(ref _failures);
                if (attempt == 0)
                {
                    Log.ReceiverRefuses(_logger, _name, e.Message);
                }

                await Task.Delay(wait.Length, _stop.Token);
                wait = wait.Next;
            }
#pragma warning restore CA1031
        }
    }
}
