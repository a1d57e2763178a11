using Strongroom.Files;

namespace Strongroom.Client.Connections;

/// <summary>
/// Finds out why a connection is silent. A busy HSM answers a ping. If it answers only on a new connection, a firewall may have forgotten the
/// old one. If it does not answer at all while another HSM does, it has failed. The only HSM of a cluster is never left.
/// </summary>
/// <param name="outageAfter">The silence of all HSMs after which the waiting calls fail. Null: they wait for their replies.</param>
internal sealed class SilenceCheck(
    TimeSpan patience,
    TimeSpan? outageAfter,
    Connector connector,
    KnownHsms hsms,
    HomeState state,
    SilenceWatch watch,
    Scouts scouts,
    CancellationToken disposed
)
{
    // A ping waits behind the requests before it. So a connection gets more time for each byte that it may still be sending.
    private const double MinBytesPerSecond = 64 * 1024;

    private static readonly TimeSpan PingWithin = TimeSpan.FromMilliseconds(200);

    // For each step of a new connection. Longer if HSMs were slow recently.
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromMilliseconds(300);

    // The unanswered ping keeps the connection watched after the program's calls have moved.
    private static readonly TimeSpan PingLifetime = TimeSpan.FromMinutes(1);
    private static readonly RetryPause FirstPause = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(1));

    /// <summary>Probes a silent connection's HSM and other HSMs, until the connection answers or is given up.</summary>
    public async Task ExamineAsync(Connection connection)
    {
        var hsm = connection.Hsm!;
        var readsBefore = connection.ReadCount;
        var ping = PingAsync(connection);
        bool IsSilent() => !ping.IsCompleted && connection.ReadCount == readsBefore;
        Task WaitForPingAsync(TimeSpan time) => Task.WhenAny(ping, OwnThreads.DelayAsync(time, CancellationToken.None));

        await WaitForPingAsync(PingWithin).InContext();
        try
        {
            var acceptsConnections = false;

            // The length of the silence when another HSM first answered. Until then, the local network may have failed.
            TimeSpan? excusedSilence = null;
            for (var pause = FirstPause; IsSilent(); pause = pause.Next)
            {
                var within = connector.Hellos.GetTimeout(AnswerWithin);
                // Only data that arrived well after the silence began shows that the HSM works.
                var recently = TimeSpan.FromTicks(Math.Min(within.Ticks, connection.Silence.Ticks / 2));
                if (acceptsConnections || hsm.Connections.IsHeardWithin(recently))
                {
                    hsm.Connections.IsSilent = false;
                    GiveUpIfSilentTooLong(connection);
                }
                else if (await connector.FindHelloFailureAsync(hsm, within, disposed).InContext() is not { } failure)
                {
                    acceptsConnections = true;
                }
                else if (await FindAnsweringHsmAsync(hsm, within).InContext() is not { } other)
                {
                    excusedSilence = null;
                    if (connection.Silence >= outageAfter && IsSilent())
                    {
                        GiveUpAllConnections(outageAfter.Value);
                    }
                }
                else
                {
                    // This machine is busy if the other HSM answered so slowly that the timeout has doubled.
                    var isMachineBusy = connector.Hellos.GetTimeout(AnswerWithin) >= 2 * within;
                    if (!isMachineBusy && IsSilent())
                    {
                        excusedSilence ??= connection.Silence;
                        var isOverdue = connection.Silence - excusedSilence >= patience;
                        await LeaveSilentHsmAsync(connection, failure, other, isOverdue).InContext();
                    }
                }

                await WaitForPingAsync(pause.Length).InContext();
            }
        }
        finally
        {
            hsm.Connections.IsSilent = false;
        }
    }

    private async Task PingAsync(Connection connection) => await connector.PingAsync(connection, PingLifetime, disposed).InContextQuietly();

    // Gives up a connection that stays silent although its HSM works.
    // Also retires the HSM's other connections, because a firewall may have dropped them all.
    private void GiveUpIfSilentTooLong(Connection connection)
    {
        var timeToSend = TimeSpan.FromSeconds(connection.UnansweredBytes / MinBytesPerSecond);
        if (connection.Silence >= patience + timeToSend)
        {
            connection.Hsm!.Connections.Retire();
            connection.GiveUp("the connection no longer answers");
        }
    }

    // Stops using a silent HSM. A home HSM with session state is kept while it may recover.
    // In that case, only the calls that need no state move to the other HSM.
    private async Task LeaveSilentHsmAsync(Connection silent, Exception failure, KnownHsm other, bool isOverdue)
    {
        const string Cause = "the HSM no longer answers";
        var hsm = silent.Hsm!;
        var connections = watch.Connections.Where(connection => connection.Hsm == hsm);
        var isHomeWithState = hsm == hsms.Home && state.Exists;
        if (!isHomeWithState || Connector.IsPortClosed(failure) || isOverdue)
        {
            hsms.MarkLost(hsm);
            connections.ToList().ForEach(connection => connection.GiveUp(Cause));
        }
        else if (other.IsListed && await scouts.TryReachAsync(other).InContext())
        {
            hsm.Connections.IsSilent = true;
            connections.ToList().ForEach(connection => connection.GiveUpStatelessCalls(Cause));
        }
    }

    // Includes the idle connections, because a repeated call would otherwise wait as long again on one of them.
    private void GiveUpAllConnections(TimeSpan silence)
    {
        var outage = new OutageException($"no HSM has answered for {silence.TotalSeconds:0} s");
        watch.Connections.ToList().ForEach(open => open.GiveUp(outage));
    }

    // Returns the best other HSM that answers, or null.
    private async Task<KnownHsm?> FindAnsweringHsmAsync(KnownHsm silent, TimeSpan within)
    {
        List<KnownHsm> asked = [silent];
        while (hsms.PickNext(asked) is { } other)
        {
            if (other.Connections.IsHeardWithin(within) || await connector.FindHelloFailureAsync(other, within, disposed).InContext() is null)
            {
                hsms.MarkReached(other, other.Id);
                return other;
            }

            asked.Add(other);
        }

        return null;
    }
}
