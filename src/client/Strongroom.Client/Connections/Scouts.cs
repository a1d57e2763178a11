namespace Strongroom.Client.Connections;

/// <summary>
/// Opens the connections that make a client faster: to further HSMs, and further ones to the same HSM. This happens in the background. So no
/// call waits for such a connection, and its failure costs nothing.
/// </summary>
internal sealed class Scouts(HsmClientOptions options, Connector connector, KnownHsms hsms, SilenceWatch watch, CancellationToken disposed)
{
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(3);

    // Guards both collections.
    private readonly Lock _lock = new();
    private readonly Dictionary<KnownHsm, Task<bool>> _connectAttempts = [];

    // One entry for each further connection that is being opened, or has just failed.
    private readonly List<(KnownHsm Hsm, Lane Lane)> _opening = [];

    /// <summary>Connects and logs in to an HSM other than the home. Returns false and avoids it on failure.</summary>
    public Task<bool> TryReachAsync(KnownHsm hsm)
    {
        lock (_lock)
        {
            // Callers share a running attempt. TryConnectAsync removes its entry when it ends.
            return _connectAttempts.TryGetValue(hsm, out var running) ? running : _connectAttempts[hsm] = OwnThreads.Start(() => TryConnectAsync(hsm));
        }
    }

    /// <summary>Returns the best connection for a call, or null. If it is busy and the options allow it, a further one is opened.</summary>
    public Connection? Pick(KnownHsm hsm, Lane lane)
    {
        var best = hsm.Connections.Pick(lane);
        var max = lane == Lane.General ? Math.Max(1, options.Connections) : options.AsymmetricKmsConnections;
        var isBusyOrInOtherLane = best is not null && (best.Load > 0 || best.Lane != lane);
        if (isBusyOrInOtherLane && hsm.Connections.CountUsable(lane) < max)
        {
            StartFurtherConnection(hsm, lane, best!, max);
        }

        return best;
    }

    private void StartFurtherConnection(KnownHsm hsm, Lane lane, Connection sibling, int max)
    {
        lock (_lock)
        {
            var openOrOpening = hsm.Connections.CountUsable(lane) + _opening.Count(entry => entry == (hsm, lane));
            if (openOrOpening < max)
            {
                _opening.Add((hsm, lane));
                _ = OwnThreads.Start(() => OpenFurtherConnectionAsync(hsm, lane, sibling));
            }
        }
    }

    private async Task OpenFurtherConnectionAsync(KnownHsm hsm, Lane lane, Connection sibling)
    {
        try
        {
            var connection = await connector.OpenFurtherAsync(hsm, sibling.Visit!, Within, disposed).InContext();
            connection.Lane = lane;
            watch.Add(connection);
            hsm.Connections.Add(connection, sibling);
        }
        catch (Exception)
        {
            // Only delay the next attempt. If the HSM has failed, the calls on the other connections report it.
            await OwnThreads.DelayAsync(PauseAfterFailure, disposed).InContextQuietly();
        }

        lock (_lock)
        {
            _opening.Remove((hsm, lane));
        }
    }

    private async Task<bool> TryConnectAsync(KnownHsm hsm)
    {
        Connection? opened = null;
        try
        {
            if (hsm.Connections.Pick() is not null)
            {
                return true;
            }

            opened = await connector.OpenAsync(hsm, Within, disposed).InContext();
            watch.Add(opened);
            if (opened.RefusedTicket is null)
            {
                // An HSM that can't read the store accepts connections, but refuses the ping.
                await connector.PingAsync(opened, Within, disposed).InContext();
                hsms.MarkReached(hsm, opened.Visit!.Hsm);
                hsm.Connections.Add(opened);
                return true;
            }

            return LoseHsm();
        }
        catch (Exception)
        {
            // Ignore the cause. The program's calls go to the home, which reports any failure that concerns them.
            return LoseHsm();
        }
        finally
        {
            lock (_lock)
            {
                _connectAttempts.Remove(hsm);
            }
        }

        bool LoseHsm()
        {
            opened?.Retire();
            hsms.MarkLostUnlessHome(hsm);
            return false;
        }
    }
}
