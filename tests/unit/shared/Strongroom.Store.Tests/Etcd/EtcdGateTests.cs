using Strongroom.Faults;
using Strongroom.Store.Etcd;

namespace Strongroom.Store.Tests.Etcd;

/// <summary>Runs the tests that every store must pass through a gate, without the files for TLS.</summary>
[SystemTest(Needs.Etcd)]
public sealed class EtcdGateTests(SharedEtcd etcd, OpenGates gates) : StoreContract, IClassFixture<OpenGates>
{
    private protected override async ValueTask<IStore> CreateAsync()
    {
        var location = await etcd.CreateAsync();
        return await gates.To(location).OpenAsync(WithoutFiles(location), Cancel);
    }

    [Fact]
    public async Task Another_store_can_be_neither_read_nor_created()
    {
        var (kind, other) = (gates.To(await etcd.CreateAsync()), (await etcd.Servers).Location("cluster-behind-the-gate"));
        var refusal = await Assert.ThrowsAsync<StoreAwayException>(async () => await kind.CreateAsync(other, Cancel));
        Assert.Contains("can use only the store", refusal.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<StoreAwayException>(async () => await kind.ExistsAsync(other, Cancel));
        Assert.False(await new EtcdStoreKind().ExistsAsync(other, Cancel));
    }

    [Fact]
    public async Task A_write_goes_to_the_next_member_when_the_first_is_down()
    {
        await using var three = await EtcdServers.StartAsync(3, ["--unsafe-no-fsync", .. SharedEtcd.RareElections]);
        var follower = (await three.LeaderAsync() + 1) % 3;
        await three.KillAsync(follower);
        var location = three.Location("kms").Replace("://", $"://{three.Addresses[follower]},", StringComparison.Ordinal);
        var kind = gates.To(location);
        await kind.CreateAsync(WithoutFiles(location), Cancel);
        await using var store = await kind.OpenAsync(WithoutFiles(location), Cancel);
        await Waiting.UntilAsync(() => store.Members.Count == 3);
    }

    [Fact]
    public async Task Only_writes_are_refused_while_etcd_uses_more_than_the_limit()
    {
        var location = (await etcd.Servers).Location("cluster-with-a-limit");
        var full = gates.To(location, maxUsedBytes: 1);
        for (var attempt = 0; attempt < 2; attempt++)
        {
            var refusal = await Assert.ThrowsAsync<StoreFullException>(async () => await full.CreateAsync(location, Cancel));
            Assert.Contains("reserved for the HSMs", refusal.Message, StringComparison.Ordinal);
        }

        Assert.False(await full.ExistsAsync(location, Cancel));
        await gates.To(location, long.MaxValue).CreateAsync(location, Cancel);
        Assert.True(await full.ExistsAsync(location, Cancel));
    }

    private static string WithoutFiles(string location) => location.Split('?')[0] + "?ca=/none&cert=/none&key=/none";
}
