using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Membership;

/// <summary>Admins accept a store that was rolled back, at both HSMs of a cluster.</summary>
[SystemTest(Needs.Processes)]
public sealed class SharedAcceptanceTests(SharedAcceptanceTests.TwoHsms fixture) : IClassFixture<SharedAcceptanceTests.TwoHsms>
{
    private static readonly WireAttribute[] Secret =
    [
        new(0x0, BitConverter.GetBytes(4UL), null),
        new(0x100, BitConverter.GetBytes(0x10UL), null),
        new(0x1, new byte[] { 1 }, null),
        new(0x108, new byte[] { 1 }, null),
        new(0x11, new byte[32], null),
    ];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private TestCluster Cluster => fixture.Cluster;

    [Fact]
    public async Task Both_HSMs_serve_one_epoch_when_admins_accept_at_both_at_the_same_time()
    {
        for (var i = 0; i < 3; i++)
        {
            await PutYesterdayBackAsync();
            await Task.WhenAll(Cluster.Nodes.Select(AcceptAsync));
            await ServesAsync();
        }
    }

    [Fact]
    public async Task Both_HSMs_serve_when_admins_accept_on_each_in_turn()
    {
        await PutYesterdayBackAsync();
        await AcceptAsync(Cluster.Nodes[0]);
        await AcceptAsync(Cluster.Nodes[1]);
        await ServesAsync();
    }

    [Fact]
    public async Task Interrupted_acceptance_resumes_or_can_be_repeated()
    {
        await PutYesterdayBackAsync();
        var killed = Cluster.Nodes[0];
        for (var after = 0; after < 4; after++)
        {
            var accepting = AcceptAsync(killed);
            await Task.WhenAny(accepting, RealTime.PassAsync(after * 50));
            await Cluster.StopAsync(killed);
            await accepting.ContinueWith(_ => { }, Cancel, TaskContinuationOptions.None, TaskScheduler.Default);
            killed.Process = await HsmProcess.RunAsync(killed.State);
            await killed.Process.WaitForAsync(killed.State, IsDecided);
        }

        await Task.WhenAll(Cluster.Nodes.Select(AcceptAsync));
        await ServesAsync();
    }

    [Fact]
    public async Task HSM_that_was_killed_before_saving_the_new_epoch_key_gets_it_from_the_store()
    {
        await PutYesterdayBackAsync();
        var accepting = Cluster.Nodes[0];
        var keys = Path.Combine(accepting.State, "cluster-key.sealed");
        var before = File.ReadAllBytes(keys);
        await AcceptAsync(accepting);
        await Cluster.StopAsync(accepting);
        File.WriteAllBytes(keys, before);
        await Cluster.StartAsync(accepting);
        await ServesAsync();
    }

    // Replaces the store by an earlier copy. Both HSMs have seen a newer one.
    private async Task PutYesterdayBackAsync()
    {
        await StopAsync();
        var yesterday = File.ReadAllBytes(Cluster.Store);
        await StartAsync(HsmState.Active);
        await CreateKeyAsync(Cluster.Nodes[0]);
        await CreateKeyAsync(Cluster.Nodes[1]);
        await StopAsync();
        File.WriteAllBytes(Cluster.Store, yesterday);
        File.Delete(Cluster.Store + "-wal");
        File.Delete(Cluster.Store + "-shm");
        await StartAsync(HsmState.Unaccepted);

        async Task StopAsync()
        {
            foreach (var node in Cluster.Nodes.Where(node => node.Process is not null))
            {
                node.Process!.Signal("TERM"); // the last one empties the WAL into the database
                await node.Process.ExitAsync();
                await Cluster.StopAsync(node);
            }
        }

        async Task StartAsync(HsmState state)
        {
            foreach (var node in Cluster.Nodes)
            {
                await Cluster.StartAsync(node, state);
            }
        }
    }

    // An HSM that has taken over the other one's acceptance has nothing to accept any more.
    private static async Task AcceptAsync(TestCluster.Node node)
    {
        await using var control = node.Control();
        try
        {
            await control.AcceptStoreAsync([new("admin", TestCluster.AdminPassword, null)], Cancel);
        }
        catch (HsmRefusedException refused) when (refused.Cause.Contains("nothing to accept", StringComparison.Ordinal)) { }
    }

    private static bool IsDecided(DescribeHsmReply description) => (HsmState)description.State is HsmState.Active or HsmState.Unaccepted;

    // Also after a restart, and each reads what the other one writes.
    private async Task ServesAsync()
    {
        foreach (var node in Cluster.Nodes)
        {
            await node.Process!.WaitForAsync(node.State, description => description.State == (ulong)HsmState.Active);
            await Cluster.StopAsync(node);
            await Cluster.StartAsync(node);
            var handle = await CreateKeyAsync(node);
            foreach (var other in Cluster.Nodes.Where(other => other != node))
            {
                await using var user = await Cluster.UserAsync(other);
                await using var session = await user.OpenSessionAsync(readWrite: false, Cancel);
                Assert.Contains(handle, await session.FindAsync([], Cancel));
            }
        }
    }

    private async Task<ulong> CreateKeyAsync(TestCluster.Node node)
    {
        await using var user = await Cluster.UserAsync(node);
        await using var session = await user.OpenSessionAsync(readWrite: true, Cancel);
        return await session.CreateObjectAsync(Secret, Cancel);
    }

    /// <summary>Two HSMs over one database.</summary>
    public sealed class TwoHsms : IAsyncLifetime
    {
        private TestCluster? _cluster;

        internal TestCluster Cluster => _cluster!;

        public async ValueTask InitializeAsync() => _cluster = await TestCluster.StartAsync(2);

        public ValueTask DisposeAsync() => _cluster?.DisposeAsync() ?? default;
    }
}
