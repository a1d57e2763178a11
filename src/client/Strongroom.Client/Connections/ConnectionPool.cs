using Strongroom.Pkcs11;

namespace Strongroom.Client.Connections;

/// <summary>
/// Sends each call of an instance to an HSM. Calls that need no state go to the HSM that is expected to answer first. All others go home.
/// </summary>
internal sealed class ConnectionPool : IAsyncDisposable
{
    // An HSM at its limit closes idle connections. A call that can't be repeated is not sent on such a connection before a ping.
    private static readonly TimeSpan IdleAfter = TimeSpan.FromSeconds(1);

    private readonly HsmClientOptions _options;
    private readonly bool _ownsConnector;
    private readonly KnownHsms _hsms;
    private readonly HomeState _state = new();
    private readonly SilenceWatch _watch;
    private readonly SilenceCheck _silenceCheck;
    private readonly LagCheck _lagCheck;
    private readonly Scouts _scouts;
    private readonly Home _home;
    private readonly HomeSearch _search;

    // The read-write session of all calls at other HSMs than the home.
    private readonly ulong _nonHomeSession;

    // Ends the search for an HSM and all background work when the pool is disposed.
    private readonly CancellationTokenSource _disposed = new();

    /// <param name="sibling">A pool of the same instance. This pool uses its key and login, and must be disposed first.</param>
    public ConnectionPool(HsmClientOptions options, ConnectionPool? sibling = null)
    {
        _options = options;
        Connector = sibling?.Connector ?? new Connector(options);
        _ownsConnector = sibling is null;
        _hsms = new KnownHsms(options.Hsms, options.Zone ?? "", options.FollowCluster, TimeProvider.System);
        _watch = new SilenceWatch(connection => _silenceCheck!.ExamineAsync(connection), options.HasOwnThreads ? OwnTimers.Shared : TimeProvider.System);
        _scouts = new Scouts(options, Connector, _hsms, _watch, _disposed.Token);

        // Only a key store has its own threads. Its synchronous calls can't be cancelled, so they need a time limit.
        var outageAfter = options.HasOwnThreads ? options.ReachWithin : (TimeSpan?)null;
        _silenceCheck = new(options.Patience, outageAfter, Connector, _hsms, _state, _watch, _scouts, _disposed.Token);
        _lagCheck = new LagCheck(options.Patience, Connector, _hsms, _disposed.Token);
        _home = new Home(options.ListInterval, Connector, _hsms, _state, _scouts, _ownsConnector);
        _search = new HomeSearch(options, Connector, _hsms, _state, _home, _watch);
        _nonHomeSession = (Connector.NextId() * 2) + 1; // Odd ids are read-write sessions.
        sibling?._state.PinHome();
    }

    public Connector Connector { get; }

    /// <summary>Changes whenever another HSM becomes home.</summary>
    public int Moves => _hsms.Moves;

    /// <summary>Id of the home HSM. Empty if no HSM was reached yet.</summary>
    public string Home => _hsms.Home?.Id ?? "";

    /// <summary>The open connections to all HSMs.</summary>
    public IEnumerable<Connection> Connections => _watch.Connections;

    /// <summary>Sends a call to the home, or to a faster HSM if the call needs no state of the home.</summary>
    /// <exception cref="HsmBehindException">The home must first read newer changes of the cluster.</exception>
    public Task<TReply> CallAsync<TRequest, TReply>(ulong id, TRequest request, Deadline giveUp, CancellationToken cancel)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        if (_options.FollowCluster)
        {
            _home.MoveOrReviewIfDue();
        }

        var mayUseOtherHsm = _options.FollowCluster && Spreading.MayGoAnywhere(request) && !_state.HasApprovals;
        if (!mayUseOtherHsm)
        {
            return CallHomeAsync<TRequest, TReply>(id, request, giveUp, cancel);
        }

        return PickFasterThanHome(LaneOf(request)) is { } away
            ? CallOtherHsmAsync<TRequest, TReply>(away, id, request, cancel)
            : CallStatelessAtHomeAsync<TRequest, TReply>(id, request, giveUp, cancel);
    }

    /// <summary>Leaves a home HSM that lags behind. If session state would be lost, starts a check instead.</summary>
    public void HandleLaggingHome(int movesBeforeCall)
    {
        if (_state.Exists && _hsms.Home is { } home)
        {
            _lagCheck.StartCheck(home);
        }
        else
        {
            LeaveHome(movesBeforeCall);
        }
    }

    /// <summary>Marks the home HSM as lost, so that the next call chooses another one, if there is one.</summary>
    /// <param name="movesBeforeCall">The earlier value of <see cref="Moves"/>. If it has changed, do nothing.</param>
    public void LeaveHome(int movesBeforeCall)
    {
        if (_hsms.Home is { } home && _hsms.Moves == movesBeforeCall && _hsms.All.Length > 1)
        {
            _hsms.MarkLost(home);
        }
    }

    /// <summary>Records a login that succeeded at the home HSM, although its reply was lost.</summary>
    public void AdoptLogin(LoginTicket ticket) => Connector.Login.Change(ticket, _home.Visit);

    /// <summary>Records that the home has refused to renew a ticket.</summary>
    public void EndLogin(LoginTicket ticket) => _home.EndLogin(ticket);

    /// <summary>Makes later calls reconnect, so that an HSM can ask for the client's certificate.</summary>
    public void RenewConnections() => RetireAllBut(spared: null);

    public async ValueTask DisposeAsync()
    {
        // Cancels on another thread. CancelAsync would need the thread pool.
        await OwnThreads
            .Start(() =>
            {
                _disposed.Cancel();
                return Task.CompletedTask;
            })
            .InContext();
        await _watch.DisposeAsync().InContext();
        if (_ownsConnector)
        {
            Connector.Dispose();
        }
    }

    // Asymmetric KMS calls can have their own connections. Every algorithm of UseKeyToken except HMAC is asymmetric.
    private Lane LaneOf<TRequest>(TRequest request) =>
        _options.AsymmetricKmsConnections > 0 && request is UseKeyTokenRequest use && !use.Algorithm.StartsWith("HMAC", StringComparison.Ordinal)
            ? Lane.AsymmetricKms
            : Lane.General;

    // Returns a connection to an HSM that is expected to answer sooner than the home, or null to use the home.
    private Connection? PickFasterThanHome(Lane lane)
    {
        if (_hsms.All.Length < 2 || _hsms.Home is not { } home)
        {
            return null;
        }

        var isConnected = home.Connections.Pick() is not null;
        if (!isConnected && !_home.ChangeGate.IsHeld)
        {
            return null; // No call is connecting to the home yet, so this one must.
        }

        var isHomeStalled = !isConnected || home.Connections.IsSilent;
        var (connected, unconnected) = Spreading.Choose(_hsms, home, isHomeStalled, static hsm => hsm.Connections.Load);
        if (unconnected is not null && isConnected)
        {
            _ = _scouts.TryReachAsync(unconnected); // Connects in the background, for later calls.
        }

        return connected is null ? null : _scouts.Pick(connected, lane);
    }

    // Sends a call to an HSM other than the home. If it fails there, sends it to the home instead, unless the call's
    // data was refused or no HSM answers.
    private async Task<TReply> CallOtherHsmAsync<TRequest, TReply>(Connection away, ulong id, TRequest request, CancellationToken cancel)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        var isRefused = false;
        try
        {
            return await away.CallAsync<TRequest, TReply>(id, Spreading.WithSession(request, _nonHomeSession), _options.AnswerWithin, cancel, CallKind.Anywhere)
                .InContext();
        }
        catch (HsmRefusedException refusal) when (!Spreading.IsAboutData(refusal))
        {
            isRefused = true;
        }
        catch (Exception e) when (e is HsmBehindException or HsmUnreachableException { InnerException: TimeoutException })
        {
            // Avoid an HSM that is slow or behind. "Behind" includes lacking a domain key of the KMS.
            _hsms.MarkLostUnlessHome(away.Hsm!);
        }
        catch (HsmUnreachableException e) when (e.InnerException is not OutageException)
        {
            // Perhaps the HSM has only closed an idle connection. The next attempt to connect finds out.
        }

        var reply = await CallStatelessAtHomeAsync<TRequest, TReply>(id, request, new Deadline(_options.ReachWithin), cancel).InContext();
        if (isRefused)
        {
            // The home has served what the other HSM refused, so the fault is in that HSM.
            _hsms.MarkLostUnlessHome(away.Hsm!);
        }

        return reply;
    }

    // Sends a stateless call to the home. Repeats it only if another HSM has become home meanwhile.
    private async Task<TReply> CallStatelessAtHomeAsync<TRequest, TReply>(ulong id, TRequest request, Deadline giveUp, CancellationToken cancel)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        while (true)
        {
            var connection = await GetHomeConnectionAsync(LaneOf(request), _options.TriesAgain, giveUp, cancel).InContext();
            try
            {
                return await connection.CallAsync<TRequest, TReply>(id, request, _options.AnswerWithin, cancel, CallKind.Anywhere).InContext();
            }
            catch (HsmRefusedException refusal) when (connection.Hsm != _hsms.Home && !Spreading.IsAboutData(refusal))
            {
                // The home has moved during the call, and the login at the former home may have been closed.
            }
            catch (HsmUnreachableException) when (connection.Hsm != _hsms.Home && !_options.TriesAgain)
            {
                // The home has moved during the call. Send the call to the new home, although retries are off.
            }
        }
    }

    // Sends a call that only the home can serve, and tracks the session state and login that it changes.
    private async Task<TReply> CallHomeAsync<TRequest, TReply>(ulong id, TRequest request, Deadline giveUp, CancellationToken cancel)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        Connection? connection = null;
        Gate? heldGate = null;
        _state.BeginCall();
        try
        {
            var mayRepeat = _options.TriesAgain && ProtocolRepeats.MayRepeat(TRequest.Function);
            connection = await GetHomeConnectionAsync(LaneOf(request), mayRepeat, giveUp, cancel).InContext();
            if (request is LogoutRequest or CloseAllSessionsRequest)
            {
                // A new connection must not present the ticket to this HSM meanwhile, because that would restore the login.
                await connection.Visit!.AttachGate.EnterAsync(cancel).InContext();
                heldGate = connection.Visit.AttachGate;
            }

            var canFetchLostReply = _options.TriesAgain && LostReplies.MustFetchLostReply(TRequest.Function);
            var call = canFetchLostReply
                ? new LostReplies(Connector, _options.AnswerWithin).CallAsync<TRequest, TReply>(connection, id, request, cancel)
                : connection.CallAsync<TRequest, TReply>(id, request, _options.AnswerWithin, cancel, CallKind.Home);
            var reply = await call.InContext();
            _state.RecordSuccess(request, reply);
            TrackLogin(request, reply, connection);
            return reply;
        }
        catch (HsmRefusedException refusal) when (connection is not null)
        {
            _state.RemoveEndedState(request);
            if (request is LogoutRequest && refusal.Rv == Ckr.UserNotLoggedIn)
            {
                ChangeLogin(ticket: null, connection);
            }

            throw;
        }
        finally
        {
            heldGate?.Leave();
            _state.EndCall();
        }
    }

    private void TrackLogin<TRequest, TReply>(TRequest request, TReply reply, Connection connection)
    {
        if (reply is LoginReply login && request is not LoginRequest { UserType: (ulong)UserType.ContextSpecific })
        {
            ChangeLogin(Connector.CreateTicket(login.Ticket, login.Lifetime), connection);
        }
        else if (reply is LoginWithMfaReply mfa)
        {
            ChangeLogin(Connector.CreateTicket(mfa.Ticket, mfa.Lifetime), connection);
        }
        else if (reply is LogoutReply or CloseAllSessionsReply)
        {
            ChangeLogin(ticket: null, connection);
        }
    }

    // Records a login or logout at one HSM. Disconnects from the others, which drop the old login a minute later.
    private void ChangeLogin(LoginTicket? ticket, Connection connection)
    {
        Connector.Login.Change(ticket, connection.Visit);
        RetireAllBut(connection.Hsm);
    }

    private void RetireAllBut(KnownHsm? spared)
    {
        foreach (var hsm in _hsms.All)
        {
            if (hsm != spared)
            {
                hsm.Connections.Retire();
            }
        }
    }

    private ValueTask<Connection> GetHomeConnectionAsync(Lane lane, bool mayRepeat, Deadline giveUp, CancellationToken cancel)
    {
        var connection = _hsms.Home is { } home ? _scouts.Pick(home, lane) : null;

        // The HSM may have closed an idle connection. If the call can't be repeated, ConnectAsync checks that first.
        var isReady = connection is not null && (mayRepeat || !IsIdle(connection));
        return isReady ? ValueTask.FromResult(connection!) : new(ConnectAsync(connection, mayRepeat, giveUp, cancel));
    }

    // Returns an open connection to the home. If the call can't be repeated, an idle connection is pinged first.
    private async Task<Connection> ConnectAsync(Connection? connection, bool mayRepeat, Deadline giveUp, CancellationToken cancel)
    {
        using var cancelOrDispose = CancellationTokenSource.CreateLinkedTokenSource(cancel, _disposed.Token);
        try
        {
            while (true)
            {
                connection ??= await _search.ConnectAsync(giveUp, cancelOrDispose.Token).InContext();
                var needsPing = !mayRepeat && IsIdle(connection);
                if (!needsPing || await IsStillOpenAsync(connection, cancelOrDispose.Token).InContext())
                {
                    return connection;
                }

                connection = null; // The idle connection was closed, so search for another one.
            }
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested && _disposed.IsCancellationRequested)
        {
            throw new ObjectDisposedException(nameof(HsmClient));
        }
    }

    private static bool IsIdle(Connection connection) => connection.PendingCalls == 0 && connection.SinceHeard > IdleAfter;

    private async Task<bool> IsStillOpenAsync(Connection connection, CancellationToken cancel)
    {
        try
        {
            await Connector.PingAsync(connection, _options.AnswerWithin, cancel).InContext();
        }
        catch (HsmUnreachableException e) when (connection.IsOpen)
        {
            throw new HsmUnreachableException(e.Message, mayHaveTakenEffect: false, e); // Only the ping was sent.
        }
        catch (Exception e) when (e is HsmUnreachableException or HsmBehindException)
        {
            // Only IsOpen decides. An HSM that lags behind the cluster still serves some functions.
        }

        return connection.IsOpen;
    }
}
