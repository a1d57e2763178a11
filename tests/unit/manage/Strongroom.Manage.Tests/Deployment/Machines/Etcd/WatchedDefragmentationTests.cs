using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Store.Etcd.Administration;

namespace Strongroom.Manage.Tests.Deployment.Machines.Etcd;

public sealed class WatchedDefragmentationTests
{
    // This machine's member has the id 1, and the other member has applied 9,000 entries.
    [Theory]
    [InlineData(2, 9000, true, "defragment")]
    [InlineData(2, 9000, false, "defragment restart")]
    [InlineData(2, 3000, true, "")]
    [InlineData(0, 9000, true, "")]
    [InlineData(1, 9000, true, "")]
    public async Task Member_is_defragmented_only_while_it_follows_the_leader(int leader, int applied, bool reachesLeader, string expected)
    {
        var own = new Machine("a", "a", "10.0.0.1", "", "store");
        var answers = new Dictionary<string, MemberStatus>
        {
            ["a"] = new(1, (ulong)leader, false, (ulong)applied, 0, 0),
            ["b"] = new(2, (ulong)leader, false, 9000, 0, 0),
        };
        var (steps, ended) = (new List<string>(), new TaskCompletionSource());

        await new WatchedDefragmentation(own, TimeProvider.System)
        {
            ReadView = _ => Task.FromResult(new MemberView("b:2379", [new(1, "a", own.PeerUrl, false)], answers)),
            ReachesLeader = _ => Task.FromResult(reachesLeader && ended.TrySetResult()),
            Defragment = _ =>
            {
                steps.Add("defragment");
                return ended.Task;
            },
            Restart = _ =>
            {
                steps.Add("restart");
                ended.SetException(new IOException("The member has ended."));
                return Task.CompletedTask;
            },
        }.RunAsync(TestContext.Current.CancellationToken);

        Assert.Equal(expected, string.Join(' ', steps));
    }

    [Theory]
    [InlineData(false, 1, null)]
    [InlineData(true, 0, "The disk is full.")]
    public async Task Later_loss_of_the_leader_restarts_only_a_busy_member(bool hasEnded, int restarts, string? cause)
    {
        var cancel = TestContext.Current.CancellationToken;
        using var etcd = new ScriptedMembers("voter leader voter");
        var view = await MemberView.ReadAsync(etcd, etcd.All, cancel);
        var clock = new TestClock();
        var ended = new TaskCompletionSource();
        var questions = 0;
        var restarted = 0;

        var running = new WatchedDefragmentation(etcd.All[0], clock)
        {
            ReadView = _ => Task.FromResult(view),
            ReachesLeader = _ =>
            {
                questions++;
                if (hasEnded)
                {
                    ended.SetException(new IOException("The disk is full."));
                }

                return Task.FromResult(!hasEnded && questions == 1);
            },
            Defragment = _ => ended.Task,
            Restart = _ =>
            {
                restarted++;
                return Task.FromResult(ended.TrySetResult());
            },
        }.RunAsync(cancel);
        clock.Advance(TimeSpan.FromSeconds(1));
        var failure = await Record.ExceptionAsync(() => running.WaitAsync(Waiting.Limit, cancel));

        Assert.Equal(restarts, restarted);
        Assert.Equal(cause, failure?.Message);
    }
}
