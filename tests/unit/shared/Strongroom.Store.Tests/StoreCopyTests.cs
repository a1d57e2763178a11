using Strongroom.Store.Sqlite;

namespace Strongroom.Store.Tests;

public sealed class StoreCopyTests : IDisposable
{
    private readonly TestCluster _cluster = new();

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(false, "but the head at")]
    [InlineData(true, "a record is another version")]
    public async Task Verify_names_a_missing_or_an_older_record(bool hasOlderVersion, string cause)
    {
        await _cluster.CreateClusterAsync();
        List<StoredRecord> older = [];
        List<StoredRecord> newer = [];
        var database = await SqliteStore.OpenAsync(_cluster.Database, new(), TestCluster.Cancel);
        await using var store = await SealedStore.OpenAsync(database, _cluster.Keys, _cluster.OpenAnchor("hsm-a"), new TestRecords(), TestCluster.Cancel);
        await store.PutAsync("key", "first");
        await store.CopyAsync(page => Task.Run(() => older.AddRange(page)), TestCluster.Cancel);
        await store.PutAsync("key", "second");
        await store.CopyAsync(page => Task.Run(() => newer.AddRange(page)), TestCluster.Cancel);

        Assert.Equal(1, newer.RemoveAll(record => record.Path == "key"));
        newer.AddRange(older.Where(record => hasOlderVersion && record.Path == "key"));
        IReadOnlyList<StoredRecord>[] pages = [newer];

        var damage = await Assert.ThrowsAsync<StoreDamagedException>(() => StoreCopy.VerifyAsync(pages.ToAsyncEnumerable(), _cluster.Keys, TestCluster.Cancel));
        Assert.Contains(cause, damage.Message, StringComparison.Ordinal);
    }
}
