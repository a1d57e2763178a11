using Strongroom.Files;

namespace Strongroom.Client.Connections;

/// <summary>Connects to the home while calls wait for it. If the home does not answer, the best HSM that answers becomes home.</summary>
internal sealed class HomeSearch(HsmClientOptions options, Connector connector, KnownHsms hsms, HomeState state, Home home, SilenceWatch watch)
{
    public static readonly RetryPause FirstPause = new(TimeSpan.FromMilliseconds(20), TimeSpan.FromSeconds(1));
    private static readonly TimeSpan HandshakeWithin = TimeSpan.FromSeconds(10);

    // Time limit for the first round if there are several HSMs. Each further round has three times as long.
    private static readonly TimeSpan FirstHandshakeWithin = TimeSpan.FromMilliseconds(700);

    // Even the last attempt gets this long. The call's time may be over only because the program was paused.
    private static readonly TimeSpan MinHandshakeWithin = TimeSpan.FromMilliseconds(250);

    // The failure that the running search would report. Calls that wait for the search report it too.
    private volatile Exception? _failure;

    // Whether the home did not answer the last attempt to connect, but may still be running. Guarded by Home.ChangeGate.
    private bool _isHomeUnreached;

    public async Task<Connection> ConnectAsync(Deadline giveUp, CancellationToken cancel)
    {
        // Only one call searches at a time. The others wait for its result.
        var waitLimit = ClampTimeLimit(giveUp.Left, max: TimeSpan.FromDays(1));
        if (!await home.ChangeGate.TryEnterAsync(waitLimit, cancel).InContext())
        {
            throw new HsmUnreachableException(_failure?.Message ?? $"{Cluster}: no HSM answers", mayHaveTakenEffect: false, _failure);
        }

        try
        {
            return hsms.Home?.Connections.Pick() ?? await SearchAsync(giveUp, cancel).InContext();
        }
        catch (HsmUnreachableException e) when (!e.IsCertificateRefused)
        {
            // Search again if a DNS name has a new address. The time that was spent on old addresses does not count.
            if (!await HasAnyNewAddressAsync(cancel).InContext())
            {
                throw;
            }

            return await SearchAsync(new Deadline(options.ReachWithin), cancel).InContext();
        }
        finally
        {
            home.ChangeGate.Leave();
        }
    }

    private string Cluster => options.ClusterId ?? "the cluster";

    private async Task<bool> HasAnyNewAddressAsync(CancellationToken cancel)
    {
        var moved = await Task.WhenAll(hsms.All.ToArray().Select(hsm => hsm.Location.HasNewAddressAsync(cancel))).InContext();
        cancel.ThrowIfCancellationRequested();
        return moved.Contains(true);
    }

    // Tries all HSMs in rounds, with growing pauses, until one answers, the time is over, or waiting can't help.
    private async Task<Connection> SearchAsync(Deadline giveUp, CancellationToken cancel)
    {
        var wasRefused = false;
        var handshakeLimit = connector.Hellos.GetTimeout(FirstHandshakeWithin);
        for (var pause = FirstPause; ; pause = pause.Next)
        {
            var (connection, failure) = await TryAllAsync(giveUp, handshakeLimit, isFirstRound: pause == FirstPause, cancel).InContext();
            _failure = failure;
            if (connection is not null)
            {
                return connection;
            }

            // Waiting does not help if a server is not part of this cluster or refuses this client. A stopping HSM
            // seems to refuse the certificate too, so only the second such refusal in a row is final.
            var isRefused = failure is HsmUnreachableException { IsCertificateRefused: true };
            var isRefusedTwice = isRefused && wasRefused;
            var mayRecover = failure is HsmUnreachableException && !isRefusedTwice;
            if (!mayRecover || !options.TriesAgain || giveUp.Left < pause.Length)
            {
                throw failure switch
                {
                    null => new HsmUnreachableException($"{Cluster}: no HSM is configured", mayHaveTakenEffect: false),

                    // Only a request of the handshake may have taken effect. The caller's request was not sent.
                    HsmUnreachableException { MayHaveTakenEffect: true } => new HsmUnreachableException(failure.Message, mayHaveTakenEffect: false, failure),
                    _ => failure,
                };
            }

            wasRefused = isRefused;
            await OwnThreads.DelayAsync(pause.Length, cancel).InContext();
            handshakeLimit = ClampTimeLimit(handshakeLimit * 3, HandshakeWithin);
        }
    }

    // Tries each HSM in turn, and moves the home to one that answers. Otherwise returns the most significant failure.
    private async Task<(Connection?, Exception?)> TryAllAsync(Deadline giveUp, TimeSpan within, bool isFirstRound, CancellationToken cancel)
    {
        List<KnownHsm> tried = [];
        Exception? failure = null;
        var hasListed = false;

        // If no HSM answered in the last round, the network may have failed. The home may still have our session
        // state then, so try it first.
        var homeWithState = !isFirstRound && state.Exists ? hsms.Home : null;
        for (var hsm = homeWithState ?? hsms.PickNext(tried); hsm is not null; hsm = hsms.PickNext(tried))
        {
            try
            {
                var limit = ClampTimeLimit(giveUp.Left, hsms.All.Length > 1 ? within : HandshakeWithin);
                var connection = hsm.Connections.Pick() ?? await OpenAsync(hsm, limit, giveUp, cancel).InContext();
                hsms.MarkReached(hsm, connection.Visit!.Hsm);

                // Ask for changes now. A program with few calls may have no connection when the periodic check is due.
                if (hsm == hsms.Home && options.FollowCluster)
                {
                    await home.LearnChangesAsync(connection).InContext();
                }

                // Before the home changes, fetch the cluster's list. It can show a better HSM, because the
                // options may name only some HSMs, and a lost HSM may have been removed.
                if (hsm != hsms.Home && options.FollowCluster && !hasListed)
                {
                    hasListed = true;
                    await home.RefreshHsmListAsync(connection, limit).InContext();
                    if (hsms.PickNext(tried) != hsm)
                    {
                        connection.Retire();
                        continue; // Try the better HSM first. This one is not marked as tried.
                    }
                }

                var wouldLoseState = hsm != hsms.Home && _isHomeUnreached && state.Exists;
                if (wouldLoseState && await TryHomeAgainAsync(cancel).InContext() is { } homeConnection)
                {
                    connection.Retire();
                    hsm = homeConnection.Hsm!;
                    connection = homeConnection;
                }

                _isHomeUnreached = false;
                home.MakeHome(connection);
                hsm.Connections.Add(connection);
                return (connection, null);
            }
            catch (Exception e) when (e is HsmUnreachableException or HsmNotTrustedException or HsmRefusedException)
            {
                if (!hsm.IsDown)
                {
                    connector.Logger.NotReached(e.Message);
                }

                var isMoreSignificant = failure is null || RankFailure(e) > RankFailure(failure);
                failure = isMoreSignificant ? e : failure;
                _failure = failure;
                if (hsm == hsms.Home)
                {
                    _isHomeUnreached = e is HsmUnreachableException && !Connector.IsPortClosed(e);
                }
            }

            tried.Add(hsm);
            hsms.MarkLost(hsm);
        }

        return (null, failure);
    }

    // Gives the home a last chance after another HSM has answered, because the network may just have returned.
    private async Task<Connection?> TryHomeAgainAsync(CancellationToken cancel)
    {
        try
        {
            var connection = await connector.OpenAsync(hsms.Home!, connector.Hellos.GetTimeout(FirstHandshakeWithin), cancel).InContext();
            watch.Add(connection);
            hsms.MarkReached(connection.Hsm!, connection.Visit!.Hsm);
            return connection;
        }
        catch (Exception e) when (e is HsmUnreachableException or HsmNotTrustedException or HsmRefusedException)
        {
            return null;
        }
    }

    // A busy home may be slow to accept a connection. If it has state, it gets more time and several attempts.
    private async Task<Connection> OpenAsync(KnownHsm hsm, TimeSpan within, Deadline giveUp, CancellationToken cancel)
    {
        var isHomeWithState = hsm == hsms.Home && !hsm.IsDown && state.Exists;
        var patience = new Deadline(isHomeWithState ? ClampTimeLimit(giveUp.Left, options.Patience) : TimeSpan.Zero);
        for (var pause = FirstPause; ; pause = pause.Next)
        {
            try
            {
                var limit = patience.Left > within ? patience.Left : within;
                var connection = await connector.OpenAsync(hsm, limit, cancel, isTimed: !isHomeWithState).InContext();
                watch.Add(connection);
                return connection;
            }
            catch (HsmUnreachableException e) when (options.TriesAgain && patience.Left > pause.Length && MayBeBusy(e))
            {
                await OwnThreads.DelayAsync(pause.Length, cancel).InContext();
            }
        }

        static bool MayBeBusy(HsmUnreachableException e) => !e.IsCertificateRefused && !Connector.IsPortClosed(e);
    }

    // Ranks the failures of a search. The highest one says most about the cause, and is reported.
    private static int RankFailure(Exception failure) =>
        failure switch
        {
            HsmUnreachableException { IsCertificateRefused: false, IsCertificateExpired: false } => 0,
            HsmUnreachableException { IsCertificateRefused: false, IsCertificateExpired: true } => 1,
            _ => 2, // The server has refused this client, or is not trusted.
        };

    private static TimeSpan ClampTimeLimit(TimeSpan time, TimeSpan max)
    {
        if (time > max)
        {
            return max;
        }

        return time < MinHandshakeWithin ? MinHandshakeWithin : time;
    }
}
