using Strongroom.Crypto;
using Strongroom.Store.Sealing;

namespace Strongroom.Store.Tests.Commits;

public sealed class ResealerTests
{
    [Fact]
    public async Task Resealing_keeps_concurrent_changes_and_frees_the_old_key()
    {
        using var cluster = new TestCluster();
        await cluster.CreateClusterAsync();
        await (await cluster.OpenAsync(new TestRecords(), "hsm-down")).DisposeAsync();
        var records = new TestRecords();
        await using (var store = await cluster.OpenAsync(records))
        {
            await Task.WhenAll(Enumerable.Range(0, 1100).Select(i => store.PutAsync($"r/{i:d4}", "old")));
            cluster.Keys.Add(2, SecretBuffer.Random(ClusterKeys.KeyLength));
            Assert.Equal(1100, store.Resealer.RemainingRecords);

            Assert.True(await store.Resealer.ResealBatchAsync(TestCluster.Cancel));
            await store.PutAsync("r/0070", "new");
            await store.DeleteAsync("r/0071");
            Assert.True(await store.Resealer.ResealBatchAsync(TestCluster.Cancel));
        }

        await using (var restarted = await cluster.OpenAsync(new TestRecords()))
        {
            Assert.Equal(1100 - 124, restarted.Resealer.RemainingRecords);
            while (await restarted.Resealer.ResealBatchAsync(TestCluster.Cancel)) { }
            Assert.Equal(0, restarted.Resealer.RemainingRecords);
        }

        cluster.Keys.DropBefore(2);
        var read = new TestRecords();
        await using var returned = await cluster.OpenAsync(read, "hsm-down");
        Assert.Equal((1099, "new"), (read.Texts.Count, read.Texts["r/0070"]));
    }

    [Fact]
    public void Dropped_key_opens_nothing_although_its_subkey_was_cached()
    {
        using var cluster = new TestCluster();
        using var sealer = new Sealer(cluster.Keys, "key");
        var old = sealer.Seal("a", 0, "secret"u8);
        cluster.Keys.Add(2, SecretBuffer.Random(ClusterKeys.KeyLength));
        var moved = sealer.Reseal("a", old);

        cluster.Keys.DropBefore(2);

        Assert.Throws<UnknownEpochException>(() => sealer.Open("a", old));
        Assert.Equal("secret"u8, sealer.Open("a", moved).Content);
        Assert.Throws<ArgumentOutOfRangeException>(() => cluster.Keys.DropBefore(3));
    }
}
