using System.ComponentModel;
using System.Net.Sockets;

namespace Strongroom.Files;

/// <summary>
/// The time limit for another process's answer. It runs slower while this machine is overloaded, so that a busy process does not count as dead. It takes at
/// most ten times as long.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AnswerDeadline : IDisposable
{
    private const int Steps = 10;
    private const double MinShare = 0.1;

    private readonly CancellationTokenSource _source;
    private readonly Func<double> _readShare;
    private readonly ITimer _timer;

    // Guards the next three fields. The timer's thread writes them.
    private readonly Lock _lock = new();
    private double _stepsLeft;
    private double _stepsLost;
    private bool _isDisposed;

    /// <param name="limit">The limit on a machine that is not overloaded.</param>
    /// <param name="time">The clock, or null for the system's. Load extends the limit only on the system's clock.</param>
    public AnswerDeadline(TimeSpan limit, TimeProvider? time, CancellationToken cancel)
        : this(limit, time ?? TimeProvider.System, time is null || time == TimeProvider.System ? ProcessorShare.Read : null, cancel) { }

    /// <summary>Uses the system's clock.</summary>
    public AnswerDeadline(TimeSpan limit, CancellationToken cancel)
        : this(limit, time: null, cancel) { }

    internal AnswerDeadline(TimeSpan limit, TimeProvider time, Func<double>? readShare, CancellationToken cancel)
    {
        _source = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        Token = _source.Token;

        // The limit is counted in steps that shrink under load. A tiny or infinite limit can't be divided.
        var isStepped = readShare is not null && limit.TotalMilliseconds >= Steps;
        _readShare = isStepped ? readShare! : () => 1;
        _stepsLeft = isStepped ? Steps : 1;
        var step = limit / _stepsLeft;
        _timer = time.CreateTimer(_ => CountTick(), null, step, step);
    }

    /// <summary>Is cancelled when the time is over, or when the caller cancels.</summary>
    public CancellationToken Token { get; }

    public bool IsOver
    {
        get
        {
            lock (_lock)
            {
                return _stepsLeft <= 0;
            }
        }
    }

    /// <summary>
    /// Runs a query that has its own fixed timeout. Repeats the query if it times out while the machine is overloaded.
    /// A network error, such as a refused connection, is not retried.
    /// </summary>
    /// <typeparam name="TSilence">The exception with which the query gives up.</typeparam>
    public async Task<T> AskAsync<T, TSilence>(Func<CancellationToken, Task<T>> query)
        where TSilence : Exception
    {
        ArgumentNullException.ThrowIfNull(query);
        TSilence? lastTimeout = null;
        while (true)
        {
            try
            {
                return await query(Token).ConfigureAwait(false);
            }
            catch (TSilence silence) when (silence.GetBaseException() is not SocketException && TakeLostSteps() >= 1)
            {
                lastTimeout = silence; // The machine was overloaded, so the loop repeats the query.
            }
            catch (OperationCanceledException) when (lastTimeout is not null && IsOver)
            {
                // Unlike the cancellation, the query's own exception names the process that did not answer.
                throw lastTimeout;
            }
        }
    }

    public void Dispose()
    {
        _timer.Dispose();
        lock (_lock)
        {
            _isDisposed = true;
            _source.Dispose();
        }
    }

    private double TakeLostSteps()
    {
        lock (_lock)
        {
            var lost = _stepsLost;
            _stepsLost = 0;
            return lost;
        }
    }

    // Counts a timer tick as one step, or as a fraction of a step under load.
    // A late tick counts only once, so a paused process loses no time.
    private void CountTick()
    {
        var share = Math.Clamp(_readShare(), MinShare, 1);
        lock (_lock)
        {
            _stepsLeft -= share;
            _stepsLost += 1 - share;
            if (_stepsLeft <= 0 && !_isDisposed)
            {
                _ = _source.CancelAsync();
            }
        }
    }
}
