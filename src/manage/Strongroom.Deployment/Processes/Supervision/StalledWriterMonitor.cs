using Microsoft.Extensions.Logging;

namespace Strongroom.Deployment.Processes.Supervision;

/// <summary>
/// Ends an HSM process that was stopped (by SIGSTOP or a debugger) while it had the write lock of its cluster's store. Until it ends, no other HSM of the
/// cluster can write. The supervisor then starts the HSM again, like any HSM that has ended.
/// </summary>
internal sealed class StalledWriterMonitor(Layout layout, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxStall = TimeSpan.FromMilliseconds(300);

    private readonly Dictionary<string, (TurnHolder Holder, long Since)> _holders = [];

    /// <summary>Checks regularly until it is cancelled.</summary>
    /// <param name="clusters">Returns the clusters that have several HSMs on this machine.</param>
    /// <param name="children">Returns the process ids of the supervisor's HSMs. No other process is ended.</param>
    public Task RunAsync(Func<IReadOnlyList<ClusterId>> clusters, Func<IReadOnlyCollection<int>> children, CancellationToken stop)
    {
        return Background.RepeatAtOwnPaceAsync(time, _ => Task.FromResult(CheckAll()), stop);

        TimeSpan CheckAll()
        {
            foreach (var cluster in clusters())
            {
                EndIfStalled(cluster, children);
            }

            return clusters() is [] ? IdleInterval : Interval;
        }
    }

    // Kills an HSM that has held the store's write lock for MaxStall, and is stopped by SIGSTOP or a debugger.
    private void EndIfStalled(ClusterId cluster, Func<IReadOnlyCollection<int>> listChildPids)
    {
        var holder = TurnHolder.Read(layout.Store(cluster) + "-lock");
        var now = time.GetTimestamp();
        if (!_holders.TryGetValue(cluster.Value, out var previous) || previous.Holder != holder)
        {
            _holders[cluster.Value] = (holder, now);
            return;
        }

        var isHeldTooLong = holder.Pid != 0 && time.GetElapsedTime(previous.Since, now) >= MaxStall;
        if (isHeldTooLong && holder.StandsStill && listChildPids().Contains((int)holder.Pid))
        {
            log.StillWriterEnded((int)holder.Pid, cluster.Value);
            using var process = ProcessHandle.Open((int)holder.Pid);
            process?.End();
        }
    }
}
