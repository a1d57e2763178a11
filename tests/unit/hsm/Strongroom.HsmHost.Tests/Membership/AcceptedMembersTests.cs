using Strongroom.Wire;

namespace Strongroom.HsmHost.Membership;

/// <summary>Accepting an older store does not undo the changes of the cluster's members.</summary>
[SystemTest(Needs.Processes)]
public sealed class AcceptedMembersTests
{
    private static readonly WireAdminWord[] Admin = [new("admin", TestCluster.AdminPassword, null)];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Added_HSMs_stay_and_removed_HSMs_stay_out_when_an_older_store_is_accepted()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var first = cluster.Nodes[0];
        await StopAsync(first);
        var copy = await File.ReadAllBytesAsync(cluster.Store, Cancel);
        await cluster.StartAsync(first);
        var second = await cluster.MakeAsync();
        await cluster.JoinAsync(second);

        // The store does not know the second HSM, whichever HSM accepts it.
        await AcceptAsync(first, second);
        await AcceptAsync(second, first);

        // The store knows only an HSM that was removed since.
        await StopAsync(first);
        await using (var control = second.Control())
        {
            await control.WithdrawHsmAsync(first.Hsm, null, Admin, Cancel);
        }

        await AcceptAsync(second);

        async Task AcceptAsync(params TestCluster.Node[] nodes)
        {
            await StopAsync(nodes);
            await File.WriteAllBytesAsync(cluster.Store, copy, Cancel);
            File.Delete(cluster.Store + "-wal");
            File.Delete(cluster.Store + "-shm");
            foreach (var node in nodes)
            {
                await cluster.StartAsync(node, HsmState.Unaccepted);
            }

            await using var control = nodes[0].Control();
            await control.AcceptStoreAsync(Admin, Cancel);
            foreach (var node in nodes)
            {
                var serving = await node.Process!.WaitForAsync(node.State, described => described.State == (ulong)HsmState.Active);
                Assert.Equal(nodes.Select(one => one.Hsm).Order(), MembersIn(serving).Order());
            }
        }

        async Task StopAsync(params TestCluster.Node[] nodes)
        {
            foreach (var node in nodes)
            {
                node.Process!.Signal("TERM"); // the last one empties the WAL into the database
                await node.Process.ExitAsync();
                await cluster.StopAsync(node);
            }
        }

        IEnumerable<string> MembersIn(DescribeHsmReply serving) =>
            Files.HsmPlace.Read(cluster.Nodes.First(node => node.Hsm == serving.Hsm).State).Select(place => place.Hsm);
    }
}
