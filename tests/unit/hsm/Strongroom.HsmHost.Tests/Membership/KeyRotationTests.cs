using Strongroom.Store.Sqlite;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Membership;

[SystemTest(Needs.Processes)]
public sealed class KeyRotationTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task HSM_returns_after_rotations_by_a_member_that_joined_while_it_was_down()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        var away = cluster.Nodes[1];
        await cluster.StopAsync(away);
        var joined = await cluster.MakeAsync();
        await cluster.JoinAsync(joined);
        await using var admin = await cluster.AdminAsync(joined);

        await Task.WhenAll(RotateAsync(), RotateAsync());
        await Waiting.UntilAsync(async () => await ReadAsync() is { Epoch: 3, RecordsLeft: 0, KeptUntil: 0 } status && status.Lacking == away.Hsm);
        await cluster.StartAsync(away);

        await Waiting.UntilAsync(async () => await ReadAsync() is { Lacking: "", KeptUntil: > 0 });
        await using var user = await cluster.UserAsync(away);

        // A running HSM misses a rotation, and the store's history no longer has it.
        await cluster.SuspendAsync(away);
        await RotateAsync();
        await Waiting.UntilAsync(async () => await ReadAsync() is { Epoch: 4, RecordsLeft: 0 });
        await using (var store = await SqliteStore.OpenAsync(cluster.Store, new(), Cancel))
        {
            await store.CompactAsync(new(long.MaxValue), Cancel);
        }

        away.Process!.Signal("CONT");
        await Waiting.UntilAsync(async () => await ReadAsync() is { Lacking: "" });

        Task RotateAsync() => admin.CallAsync<RotateClusterKeyRequest, RotateClusterKeyReply>(new(), Cancel);

        Task<GetClusterRotationReply> ReadAsync() => admin.CallAsync<GetClusterRotationRequest, GetClusterRotationReply>(new(), Cancel);
    }
}
