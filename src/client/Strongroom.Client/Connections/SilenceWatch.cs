namespace Strongroom.Client.Connections;

/// <summary>
/// Detects a failed HSM while calls wait for it. If no data arrives for <see cref="Silence"/>, this class sends a Hello to the HSM on a new
/// connection. If the HSM does not answer it but another HSM does, all connections to the silent HSM are given up, and another HSM becomes
/// home. An HSM that is only slow answers the Hello. The only HSM of a cluster is never given up.
/// </summary>
internal sealed class SilenceWatch : IDisposable
{
    private static readonly TimeSpan Silence = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    // Time limit for TCP and TLS together, and the same again for the Hello. Longer if HSMs were slow recently.
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromMilliseconds(300);

    // Pause after a Hello was answered. The HSM is then working on a long request.
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(500);

    private readonly Func<IEnumerable<Connection>> _connections;
    private readonly KnownHsms _hsms;
    private readonly Action<KnownHsm> _lose;
    private readonly Connector _connector;
    private readonly Timer _timer;

    // 1 while the timer runs. It runs only while there are calls.
    private int _isRunning;

    // 1 while a Hello is pending.
    private int _isAsking;

    /// <param name="connections">Returns the connections that are open now.</param>
    /// <param name="hsms">The HSMs to choose from when one is lost.</param>
    /// <param name="lose">Called when an HSM is lost.</param>
    /// <param name="connector">Opens the connections for the Hello.</param>
    public SilenceWatch(Func<IEnumerable<Connection>> connections, KnownHsms hsms, Action<KnownHsm> lose, Connector connector)
    {
        _connections = connections;
        _hsms = hsms;
        _lose = lose;
        _connector = connector;
        _timer = new Timer(_ => Look(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Must be called with each call that is sent.</summary>
    public void Begin()
    {
        if (_hsms.Count > 1 && Volatile.Read(ref _isRunning) == 0 && Interlocked.Exchange(ref _isRunning, 1) == 0)
        {
            _timer.Change(Interval, Interval);
        }
    }

    public void Dispose() => _timer.Dispose();

    private void Look()
    {
        var calls = 0;
        foreach (var connection in _connections())
        {
            calls += connection.Calls;
            if (connection.Silence >= Silence && connection.Hsm is { } hsm && Interlocked.Exchange(ref _isAsking, 1) == 0)
            {
                _ = AskAsync(connection, hsm);
            }
        }

        if (calls == 0)
        {
            // A call that begins now either finds the timer stopped and starts it, or is found below.
            _timer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            Volatile.Write(ref _isRunning, 0);
            if (_connections().Any(connection => connection.Calls > 0))
            {
                Begin();
            }
        }
    }

    private async Task AskAsync(Connection silent, KnownHsm hsm)
    {
        var (silence, timeout) = (silent.Silence, _connector.Hellos.Timeout(AnswerWithin));
        try
        {
            if (await _connector.AnswersAsync(hsm, timeout).ConfigureAwait(false))
            {
                await Task.Delay(Rest).ConfigureAwait(false);
            }
            else if (
                await DoesAnotherAnswerAsync(hsm, timeout).ConfigureAwait(false)
                && _connector.Hellos.Timeout(AnswerWithin) < 2 * timeout
                && silent.Silence > silence
            )
            {
                // Give it up only if the other HSM answered quickly and no data has arrived here meanwhile. If the other one was slow too,
                // the machine is busy. Then this HSM is asked again and gets more time.
                _lose(hsm);
                foreach (var connection in _connections().Where(connection => connection.Hsm == hsm))
                {
                    connection.GiveUp("the HSM no longer answers");
                }
            }
        }
        finally
        {
            Volatile.Write(ref _isAsking, 0);
        }
    }

    // Asks the other HSMs, the best one first, until one answers.
    private async Task<bool> DoesAnotherAnswerAsync(KnownHsm silent, TimeSpan timeout)
    {
        var asked = new List<KnownHsm> { silent };
        while (_hsms.Next(asked) is { } other)
        {
            if (await _connector.AnswersAsync(other, timeout).ConfigureAwait(false))
            {
                _hsms.Forgive(other);
                return true;
            }

            asked.Add(other);
        }

        return false;
    }
}
