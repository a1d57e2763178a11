namespace Strongroom.Deployment.Machines.Etcd;

/// <summary>
/// Defragments a voter only while it follows the leader. Before etcd 3.4.38, 3.5.23 and 3.6.5, a snapshot that arrives during a defragmentation corrupts the
/// member (etcd's issue 20271). The leader sends a snapshot only to a member that has missed more than 5,000 entries. Killing the member is safe, because etcd
/// replaces its database only at the end.
/// </summary>
internal sealed class WatchedDefragmentation(Machine own, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    public required Func<CancellationToken, Task<MemberView>> ReadView { get; init; }

    /// <summary>Whether another machine's member answers as the leader.</summary>
    public required Func<CancellationToken, Task<bool>> ReachesLeader { get; init; }

    public required Func<CancellationToken, Task> Defragment { get; init; }

    public required Func<CancellationToken, Task> Restart { get; init; }

    /// <summary>Defragments the local member, and restarts it if it loses its leader meanwhile.</summary>
    /// <remarks>Does nothing if the member leads or is behind. A later round tries again.</remarks>
    public async Task RunAsync(CancellationToken cancel)
    {
        var view = await ReadView(cancel);
        if (!view.HasCaughtUp(own) || view.Answers[own.Name].IsLeader)
        {
            return;
        }

        var defragmenting = Defragment(cancel);
        for (var poll = new PollTimer(TimeSpan.MaxValue, time) { Interval = Interval }; !defragmenting.IsCompleted; await poll.PauseAsync(cancel))
        {
            if (!await ReachesLeader(cancel) && !defragmenting.IsCompleted)
            {
                await Restart(cancel);
                await defragmenting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return;
            }
        }

        await defragmenting;
    }
}
