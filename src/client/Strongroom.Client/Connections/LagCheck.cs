namespace Strongroom.Client.Connections;

/// <summary>
/// Decides whether to leave a home that has session state and is behind. If the store is slow or unavailable, all HSMs are behind, and
/// leaving would cost the state for nothing. So another HSM must serve while the home does not, both before and after a pause.
/// </summary>
internal sealed class LagCheck(TimeSpan patience, Connector connector, KnownHsms hsms, CancellationToken disposed)
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan PauseAfterCheck = TimeSpan.FromSeconds(1);

    // 1 while a check runs.
    private int _isRunning;

    /// <summary>Starts a check in the background, unless one is running.</summary>
    public void StartCheck(KnownHsm home)
    {
        if (Interlocked.Exchange(ref _isRunning, 1) == 0)
        {
            _ = OwnThreads.Start(() => CheckAsync(home));
        }
    }

    private async Task CheckAsync(KnownHsm home)
    {
        try
        {
            // Leave the home only if it still lags after it has had time to catch up.
            if (await IsHomeLaggingAsync(home).InContext())
            {
                await OwnThreads.DelayAsync(patience, disposed).InContext();
                if (await IsHomeLaggingAsync(home).InContext() && hsms.Home == home)
                {
                    hsms.MarkLost(home);
                }
            }

            await OwnThreads.DelayAsync(PauseAfterCheck, disposed).InContext();
        }
        catch (Exception)
        {
            // Nobody awaits this task. The next call that finds the home behind starts another check.
        }

        Volatile.Write(ref _isRunning, 0);
    }

    // Whether the home HSM is behind although another HSM serves. The home is asked last, because an outage of the
    // store may end between the two pings.
    private async Task<bool> IsHomeLaggingAsync(KnownHsm home)
    {
        List<KnownHsm> asked = [home];
        while (hsms.PickNext(asked) is { } other)
        {
            if (await FindPingFailureAsync(other).InContext() is null)
            {
                var homeFailure = await FindPingFailureAsync(home).InContext();
                return homeFailure is HsmBehindException or { InnerException: HsmBehindException };
            }

            asked.Add(other);
        }

        return false;
    }

    // Returns null if the HSM answers a ping. A refused login ticket is not a failure, as the program can log in again.
    private async Task<Exception?> FindPingFailureAsync(KnownHsm hsm)
    {
        Connection? opened = null;
        try
        {
            var existing = hsm.Connections.Pick();
            opened = existing is null ? await connector.OpenAsync(hsm, AnswerWithin, disposed).InContext() : null;
            await connector.PingAsync(existing ?? opened!, AnswerWithin, disposed).InContext();
            return null;
        }
        catch (Exception e) when (e is HsmBehindException or HsmUnreachableException or HsmNotTrustedException or HsmRefusedException)
        {
            return e;
        }
        finally
        {
            opened?.Retire();
        }
    }
}
