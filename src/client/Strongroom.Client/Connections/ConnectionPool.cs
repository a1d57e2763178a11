using Strongroom.Files;

namespace Strongroom.Client.Connections;

/// <summary>
/// The connections of one instance. All go to the same HSM, its home. A call uses an idle connection, or a new one while there are few, or
/// else the one with the fewest calls. If the home fails, another HSM becomes home, and the ticket keeps the login.
/// </summary>
internal sealed class ConnectionPool : IAsyncDisposable
{
    private static readonly RetryPause FirstPause = new(TimeSpan.FromMilliseconds(20), TimeSpan.FromSeconds(1));
    private static readonly TimeSpan HandshakeWithin = TimeSpan.FromSeconds(10);

    // Time limit for the first round if there are several HSMs. Each further round has three times as long.
    private static readonly TimeSpan FirstHandshakeWithin = TimeSpan.FromMilliseconds(700);
    private static readonly TimeSpan ListInterval = TimeSpan.FromSeconds(30);

    private readonly HsmClientOptions _options;
    private readonly Connector _connector;
    private readonly bool _ownsConnector;
    private readonly KnownHsms _hsms;
    private readonly SilenceWatch _watch;
    private readonly Slot[] _slots;

    // The same array as _slots, unless asymmetric KMS keys have their own connections.
    private readonly Slot[] _asymmetricSlots;

    // Held by the first connection that returns to a former home.
    private readonly SemaphoreSlim _returning = new(1, 1);

    // Ends the search for an HSM when the pool is disposed.
    private readonly CancellationTokenSource _disposed = new();

    // When to ask the cluster for its list of HSMs again. From Environment.TickCount64.
    private long _listAt;

    /// <param name="options">How to reach the cluster.</param>
    /// <param name="sibling">A pool of the same instance. This pool uses its key and login, and must be disposed first.</param>
    public ConnectionPool(HsmClientOptions options, ConnectionPool? sibling = null)
    {
        _options = options;
        _connector = sibling?._connector ?? new Connector(options);
        _ownsConnector = sibling is null;
        _hsms = new KnownHsms(options.Hsms, options.Zone ?? "", options.FollowCluster, TimeProvider.System);
        _slots = NewSlots(Math.Max(1, options.Connections));
        _asymmetricSlots = options.AsymmetricKmsConnections > 0 ? NewSlots(options.AsymmetricKmsConnections) : _slots;
        _watch = new SilenceWatch(AllConnections, _hsms, Lose, _connector);
        _listAt = options.FollowCluster ? Environment.TickCount64 : long.MaxValue;
    }

    public InstanceKeyPair InstanceKey => _connector.InstanceKey;

    public LoginTicket? Ticket
    {
        get => _connector.Ticket;
        set => _connector.Ticket = value;
    }

    public LoginTicket TicketOf(ReadOnlyMemory<byte> bytes, ulong seconds) => _connector.TicketOf(bytes, seconds);

    /// <summary>See <see cref="Connector.Replace"/>.</summary>
    public void Replace(LoginTicket? old, LoginTicket? next) => _connector.Replace(old, next);

    /// <summary>Changes whenever another HSM becomes home.</summary>
    public int Moves => _hsms.Moves;

    /// <summary>Id of the home HSM. Empty if no HSM was reached yet.</summary>
    public string Home => _hsms.Next([])?.Id ?? "";

    public Deadline Deadline() => new(_options.ReachWithin);

    /// <summary>
    /// Returns a number that this instance has not used yet, for a request, a creation or a session. A repeated request keeps its number.
    /// </summary>
    public ulong NextId() => _connector.NextId();

    /// <summary>Sends a request over one of the connections and waits for its reply.</summary>
    /// <exception cref="HsmBehindException">The HSM must first read newer changes of the cluster.</exception>
    public Task<TReply> CallAsync<TRequest, TReply>(ulong id, TRequest request, Deadline giveUp, CancellationToken cancel)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        var isAsymmetric = request is UseKeyTokenRequest use && !use.Algorithm.StartsWith("HMAC", StringComparison.Ordinal);
        var slot = Choose(isAsymmetric ? _asymmetricSlots : _slots);
        if (!IsGood(slot) || slot.Connection is not { } open || Environment.TickCount64 >= Volatile.Read(ref _listAt))
        {
            return ConnectAndCallAsync<TRequest, TReply>(slot, id, request, giveUp, cancel);
        }

        _watch.Begin();
        return open.CallAsync<TRequest, TReply>(id, request, _options.AnswerWithin, cancel);
    }

    private async Task<TReply> ConnectAndCallAsync<TRequest, TReply>(Slot slot, ulong id, TRequest request, Deadline giveUp, CancellationToken cancel)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        var connection = await GetAsync(slot, giveUp, cancel).ConfigureAwait(false);
        _watch.Begin();
        var reply = await connection.CallAsync<TRequest, TReply>(id, request, _options.AnswerWithin, cancel).ConfigureAwait(false);
        if (IsListDue())
        {
            // The caller does not wait for the list. If this fails, the next call notices it.
            _ = ListAsync(connection, HandshakeWithin);
        }

        return reply;
    }

    /// <summary>
    /// Makes another HSM home, if there is one, because the current home does not catch up with the changes that this client has seen.
    /// </summary>
    /// <param name="moves">The value of <see cref="Moves"/> before the call. If several calls fail together, only the first one changes the
    /// home.</param>
    public void LeaveHome(int moves)
    {
        if (_hsms.Moves == moves && _hsms.Count > 1 && _hsms.Next([]) is { } home)
        {
            Lose(home);
        }
    }

    /// <summary>Waits a moment before the HSM is asked again.</summary>
    public static Task PauseAsync(CancellationToken cancel) => Task.Delay(FirstPause.Length, cancel);

    /// <summary>
    /// Replaces every connection before its next call. The new connection presents the current ticket, and the client's certificate if the
    /// HSM now asks for it.
    /// </summary>
    public void Renew() => _hsms.Renew();

    // The semaphores are not disposed, because a call that waits for a disposed semaphore waits forever.
    public async ValueTask DisposeAsync()
    {
        await _disposed.CancelAsync().ConfigureAwait(false);
        _watch.Dispose();
        foreach (var connection in AllConnections())
        {
            await connection.DisposeAsync().ConfigureAwait(false);
        }

        if (_ownsConnector)
        {
            _connector.Dispose();
        }
    }

    private static Slot[] NewSlots(int count) => [.. Enumerable.Range(0, count).Select(_ => new Slot())];

    private IEnumerable<Connection> AllConnections() => _slots.Union(_asymmetricSlots).Select(slot => slot.Connection).OfType<Connection>();

    // Returns an open, attached connection.
    private async ValueTask<Connection> GetAsync(Slot slot, Deadline giveUp, CancellationToken cancel)
    {
        if (IsGood(slot))
        {
            return slot.Connection!;
        }

        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, _disposed.Token);
        Interlocked.Increment(ref slot.Waiting);
        try
        {
            return await ConnectAsync(slot, giveUp, either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested && _disposed.IsCancellationRequested)
        {
            throw new ObjectDisposedException(nameof(HsmClient));
        }
        finally
        {
            Interlocked.Decrement(ref slot.Waiting);
        }
    }

    private async Task<Connection> ConnectAsync(Slot slot, Deadline giveUp, CancellationToken cancel)
    {
        await slot.Connecting.WaitAsync(cancel).ConfigureAwait(false);
        try
        {
            if (IsGood(slot))
            {
                return slot.Connection!;
            }

            slot.Connection?.Retire();
            slot.Connection = null;
            var (connection, moves) = await SearchAsync(giveUp, cancel).ConfigureAwait(false);
            (slot.Connection, slot.Moves) = (connection, moves);

            // DisposeAsync may have run while this slot was empty. Then nothing else closes this connection.
            Interlocked.MemoryBarrier();
            if (_disposed.IsCancellationRequested)
            {
                await connection.DisposeAsync().ConfigureAwait(false);
            }

            return connection;
        }
        finally
        {
            slot.Connecting.Release();
        }
    }

    private bool IsGood(Slot slot) => slot.Connection is { IsOpen: true } && slot.Moves == _hsms.Moves;

    // Returns an idle connection, else a new one, else the one with the fewest calls. So a program that makes one call at a time uses only
    // the first connection.
    private Slot Choose(Slot[] slots)
    {
        // A new connection needs other threads, and perhaps all of them are blocked like this one.
        if (BlockingCall.IsBeginning && slots.Where(IsGood).MinBy(slot => slot.Connection?.Calls ?? 0) is { } open)
        {
            return open;
        }

        var unused = default(Slot);
        var best = slots[0];
        foreach (var slot in slots)
        {
            var load = LoadOf(slot);
            if (load == 0 && IsGood(slot))
            {
                return slot;
            }

            unused ??= load == 0 ? slot : null;
            best = load < LoadOf(best) ? slot : best;
        }

        return unused ?? best;
    }

    private int LoadOf(Slot slot) => IsGood(slot) ? slot.Connection?.Calls ?? 0 : Volatile.Read(ref slot.Waiting);

    // Tries every HSM once, beginning with the home, and then pauses. Each pause is twice as long as the one before. If there are several
    // HSMs, the first rounds have short time limits.
    private async Task<(Connection Connection, int Moves)> SearchAsync(Deadline giveUp, CancellationToken cancel)
    {
        var pause = FirstPause;
        var wasRefused = false;
        var within = _connector.Hellos.Timeout(FirstHandshakeWithin);
        while (true)
        {
            var tried = new List<KnownHsm>();
            Exception? last = null;
            while (_hsms.Next(tried) is { } hsm)
            {
                // Read this before the ticket is presented. If the ticket changes meanwhile, the connection is replaced before its next
                // call.
                var moves = _hsms.Moves;
                try
                {
                    var time = _hsms.Count > 1 ? within : HandshakeWithin;
                    var (connection, id) = await OpenAsync(hsm, giveUp.Left < time ? Positive(giveUp.Left) : time, cancel).ConfigureAwait(false);
                    if (_hsms.Reached(hsm, id, tried))
                    {
                        return (connection, moves);
                    }

                    await connection.DisposeAsync().ConfigureAwait(false);
                    continue;
                }
                catch (Exception e) when (e is HsmUnreachableException or HsmNotTrustedException or HsmRefusedException)
                {
                    last = last is null or HsmUnreachableException { IsCertificateRefused: false } ? e : last;
                }

                tried.Add(hsm);
                Lose(hsm);
            }

            // Waiting does not help if a server is not part of this cluster or refuses this client. An HSM that is just stopping looks like
            // one that refuses the certificate, but only once.
            var isRefused = last is HsmUnreachableException { IsCertificateRefused: true };
            if (last is not HsmUnreachableException || (isRefused && wasRefused) || !_options.TriesAgain || giveUp.Left < pause.Length)
            {
                throw last ?? new HsmUnreachableException($"{_options.ClusterId ?? "the cluster"}: no HSM is configured", mayHaveTakenEffect: false);
            }

            wasRefused = isRefused;
            await Task.Delay(pause.Length, cancel).ConfigureAwait(false);
            pause = pause.Next;
            within = within * 3 < HandshakeWithin ? within * 3 : HandshakeWithin;
        }
    }

    private async Task<(Connection Connection, string Id)> OpenAsync(KnownHsm hsm, TimeSpan within, CancellationToken cancel)
    {
        var opened = hsm.WasUsed
            ? await ReturnAsync(hsm, within, cancel).ConfigureAwait(false)
            : await _connector.OpenAsync(hsm, within, cancel).ConfigureAwait(false);
        if (IsListDue())
        {
            await ListAsync(opened.Connection, within).ConfigureAwait(false);
        }

        return opened;
    }

    // A former home may still have sessions of this instance, and a login that has since ended elsewhere. Closing all sessions there also
    // ends the login, so the ticket must be presented again afterwards. Other connections wait meanwhile, because they must not use
    // sessions that are about to be closed.
    private async Task<(Connection Connection, string Id)> ReturnAsync(KnownHsm hsm, TimeSpan within, CancellationToken cancel)
    {
        await _returning.WaitAsync(cancel).ConfigureAwait(false);
        try
        {
            if (hsm.WasUsed)
            {
                var (connection, _) = await _connector.OpenAsync(hsm, within, cancel).ConfigureAwait(false);
                await using (connection.ConfigureAwait(false))
                {
                    _ = await connection.CallAsync<CloseAllSessionsRequest, CloseAllSessionsReply>(NextId(), new(), within, cancel).ConfigureAwait(false);
                }

                _hsms.Cleared(hsm);
            }

            return await _connector.OpenAsync(hsm, within, cancel).ConfigureAwait(false);
        }
        finally
        {
            _returning.Release();
        }
    }

    // The lost HSM may have been removed from the cluster, so the next connection asks for the list of HSMs.
    private void Lose(KnownHsm hsm)
    {
        if (_hsms.Lose(hsm) && _options.FollowCluster)
        {
            Volatile.Write(ref _listAt, Environment.TickCount64);
        }
    }

    // Returns true to only one caller each time.
    private bool IsListDue()
    {
        var due = Volatile.Read(ref _listAt);
        var now = Environment.TickCount64;
        return now >= due && Interlocked.CompareExchange(ref _listAt, now + (long)ListInterval.TotalMilliseconds, due) == due;
    }

    private async Task ListAsync(Connection connection, TimeSpan within)
    {
        try
        {
            _hsms.List(
                (await connection.CallAsync<ListHsmsRequest, ListHsmsReply>(NextId(), new(), within, CancellationToken.None).ConfigureAwait(false)).Hsms
            );
        }
        catch (Exception e) when (e is HsmRefusedException or HsmUnreachableException or HsmBehindException)
        {
            // HSMs of older releases refuse this request. Then the HSMs of the options are used. If the connection broke, the next call
            // notices it.
        }
    }

    private static TimeSpan Positive(TimeSpan span) => span > TimeSpan.Zero ? span : TimeSpan.FromMilliseconds(1);

    /// <summary>A place for one connection.</summary>
    private sealed class Slot
    {
        // Held while the connection is opened. Callers that find a good connection do not wait for it.
        public SemaphoreSlim Connecting { get; } = new(1, 1);

        public volatile Connection? Connection;

        // The value of <see cref="KnownHsms.Moves"/> when the connection was opened.
        public volatile int Moves;

        // Number of callers that wait for the connection.
        public int Waiting;
    }
}
