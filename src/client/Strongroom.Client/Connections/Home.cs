namespace Strongroom.Client.Connections;

/// <summary>
/// Changes the home. While the program makes calls, this class also follows the cluster's list, and returns to the best HSM when that is
/// back or new. So programs spread again after the HSMs were restarted in turn.
/// </summary>
/// <param name="ownsLogin">False for a client from <see cref="HsmClient.At"/>. A refusal by its HSM must not end the shared login.</param>
internal sealed class Home(TimeSpan listInterval, Connector connector, KnownHsms hsms, HomeState state, Scouts scouts, bool ownsLogin)
{
    private const long ReviewMilliseconds = 1000;
    private const long RetryMilliseconds = 10_000;
    private static readonly TimeSpan ListWithin = TimeSpan.FromSeconds(10);

    // From Environment.TickCount64. _reviewAt is long.MaxValue while a review runs.
    private long _reviewAt;
    private long _nextListRefreshAt;

    // Written under ChangeGate.
    private volatile HsmVisit? _visit;

    // A better HSM that has a connection. It becomes home between two calls.
    private volatile KnownHsm? _better;

    /// <summary>Held while the home is searched or changed.</summary>
    public Gate ChangeGate { get; } = new();

    /// <summary>The home's login. Null until an HSM was reached.</summary>
    public HsmVisit? Visit => _visit;

    /// <summary>Makes the HSM of a connection home. The caller holds <see cref="ChangeGate"/>.</summary>
    public void MakeHome(Connection connection)
    {
        var former = _visit;
        _visit = connection.Visit;
        hsms.MoveHomeTo(connection.Hsm!);
        if (former is not null && former != connection.Visit)
        {
            connector.Logger.HomeChanged(former.Hsm, connection.Visit!.Hsm);
            connector.Login.MarkOutdated(former);
            state.Forget();
        }

        if (connection.RefusedTicket is { } refused)
        {
            EndLogin(refused);
        }
    }

    /// <summary>Ends the login, if this client owns it. The home has refused the ticket or its renewal.</summary>
    public void EndLogin(LoginTicket ticket)
    {
        if (ownsLogin)
        {
            connector.Login.End(ticket, _visit);
        }
    }

    /// <summary>Before each call, moves to a better HSM or starts the search for one, if due. Never waits.</summary>
    public void MoveOrReviewIfDue()
    {
        if (_better is { } better && ChangeGate.TryEnter())
        {
            TryMoveAndLeaveGate(better);
        }

        var reviewAt = Volatile.Read(ref _reviewAt);
        var isReviewDue = Environment.TickCount64 >= reviewAt && hsms.Home is not null;

        // long.MaxValue marks a running review, so only one thread starts it.
        if (isReviewDue && Interlocked.CompareExchange(ref _reviewAt, long.MaxValue, reviewAt) == reviewAt)
        {
            _ = OwnThreads.Start(ReviewAsync);
        }
    }

    /// <summary>Asks an HSM for the cluster's list, and applies it.</summary>
    public async Task RefreshHsmListAsync(Connection connection, TimeSpan within)
    {
        Volatile.Write(ref _nextListRefreshAt, Environment.TickCount64 + (long)listInterval.TotalMilliseconds);
        try
        {
            var list = await connection.CallAsync<ListHsmsRequest, ListHsmsReply>(connector.NextId(), new(), within, CancellationToken.None).InContext();
            hsms.ApplyList(list.Hsms);
            await LearnChangesAsync(connection).InContext();
        }
        catch (Exception e) when (e is HsmRefusedException or HsmUnreachableException or HsmBehindException)
        {
            PlanRetry();
        }
    }

    /// <summary>Asks an HSM for the planned changes of a <see cref="FollowedCluster"/>. Other clients send nothing.</summary>
    public async Task LearnChangesAsync(Connection connection)
    {
        try
        {
            await Following.LearnAsync(connector, connection).InContext();
        }
        catch (Exception e) when (e is HsmRefusedException or HsmUnreachableException or HsmBehindException)
        {
            PlanRetry();
        }
    }

    // Schedules an early refresh of the HSM list.
    private void PlanRetry() =>
        Volatile.Write(ref _nextListRefreshAt, Math.Min(Volatile.Read(ref _nextListRefreshAt), Environment.TickCount64 + RetryMilliseconds));

    private void TryMoveAndLeaveGate(KnownHsm better)
    {
        try
        {
            var shouldMove = state.MayMove && better != hsms.Home;
            var connection = shouldMove ? better.Connections.Pick() : null;
            // TryMove fails while calls are running. Then _better stays set, and a later call tries again.
            var hasMoved = connection is not null && state.TryMove(() => MakeHome(connection));
            if (hasMoved || connection is null)
            {
                _better = null;
            }
        }
        finally
        {
            ChangeGate.Leave();
        }
    }

    // Refreshes the list of HSMs if that is due, and connects to an HSM that would be a better home.
    private async Task ReviewAsync()
    {
        try
        {
            if (Environment.TickCount64 >= Volatile.Read(ref _nextListRefreshAt) && hsms.Home?.Connections.Pick() is { } connection)
            {
                await RefreshHsmListAsync(connection, ListWithin).InContext();
            }

            var better = state.MayMove ? hsms.FindBetterThanHome() : null;
            var isReached = better is { IsListed: true } && await scouts.TryReachAsync(better).InContext();
            _better = isReached ? better : null;
        }
        finally
        {
            Volatile.Write(ref _reviewAt, Environment.TickCount64 + ReviewMilliseconds);
        }
    }
}
