using Strongroom.Store.Sqlite;

namespace Strongroom.Store.Tests.Sqlite;

public sealed class SqliteStoreTests : StoreContract
{
    private string Database => Folder.File("store.db");

    private protected override async ValueTask<IStore> CreateAsync()
    {
        SqliteStore.Create(Database);
        return await SqliteStore.OpenAsync(Database, new(), Cancel);
    }

    [Fact]
    public async Task Committed_records_exist_after_reopening()
    {
        var revision = await PutAsync("a", "1");
        await Store.DisposeAsync();
        Assert.False(File.Exists(Database + "-wal"));
        await using var again = await SqliteStore.OpenAsync(Database, new(), Cancel);
        Assert.Equal(revision, Assert.Single((await again.ReadAsync(new(""), Cancel)).Records!).Modified);
    }

    [Fact]
    public async Task Failed_close_releases_the_locks()
    {
        await Store.DisposeAsync();
        await using var closing = await SqliteStore.OpenAsync(Database, new() { LockDeadline = TimeSpan.Zero }, Cancel);
        using var other = new WriteLockFile(new(Database), new());
        await other.TakeAsync(Cancel);
        Assert.False(other.RegisterProcess());

        await closing.DisposeAsync();

        Assert.True(other.RegisterProcess());
    }

    [Fact]
    public async Task Watch_wakes_for_commits_of_another_connection()
    {
        await using var other = await SqliteStore.OpenAsync(Database, new(), Cancel);
        await using var watch = Store.Watch("", await PutAsync("a", "1"));
        var waiting = watch.WaitAsync(Cancel).AsTask();
        await ((IStore)other).CommitAsync(new([], [StoreOperation.Put("b", Bytes("2"))]), Cancel);
        await waiting.WaitAsync(Waiting.Limit, Cancel);
        Assert.Equal("b", Assert.Single((await watch.CatchUpAsync(Cancel)).Changes!).Path);
    }

    [Fact]
    public async Task All_writers_get_the_lock()
    {
        await using var other = await SqliteStore.OpenAsync(Database, new(), Cancel);
        IStore[] stores = [Store, other];
        await Task.WhenAll(
            stores.SelectMany(
                (store, s) =>
                    Enumerable
                        .Range(0, 4)
                        .Select(i =>
                            Task.Run(
                                async () =>
                                {
                                    for (var n = 0; n < 25; n++)
                                    {
                                        Assert.Equal(
                                            CommitStatus.Committed,
                                            (await store.CommitAsync(new([], [StoreOperation.Put($"{s}/{i}/{n}", Bytes("x"))]), Cancel)).Status
                                        );
                                    }
                                },
                                Cancel
                            )
                        )
            )
        );
        Assert.Equal(200, (await Store.ReadAsync(new(""), Cancel)).At.Value);
    }

    [Fact]
    public async Task History_stays_within_its_limits()
    {
        await Store.DisposeAsync();
        await using var store = await SqliteStore.OpenAsync(Database, new() { HistoryCommits = 10, HistoryBytes = 1_000_000 }, Cancel);
        for (var i = 1; i <= 30; i++)
        {
            await ((IStore)store).CommitAsync(new([], [StoreOperation.Put("a", Bytes($"{i}"))]), Cancel);
        }
        Assert.Equal(20, (await store.ReadAsync(new(""), Cancel)).Compacted.Value);
        for (var i = 0; i < 6; i++)
        {
            await ((IStore)store).CommitAsync(new([], [StoreOperation.Put("b", new byte[300_000])]), Cancel);
        }
        // The size of a change includes the value that it replaced, here 600,000 bytes in total. So only the last change fits.
        Assert.Equal(35, (await store.ReadAsync(new(""), Cancel)).Compacted.Value);
    }

    [Fact]
    public async Task Full_disk_refuses_writes_until_there_is_space()
    {
        await PutAsync("a", "1");
        await Store.DisposeAsync();
        await using (var full = await SqliteStore.OpenAsync(Database, new() { MaxPages = 20 }, Cancel))
        {
            var refused = await Assert.ThrowsAsync<StoreFullException>(async () =>
                await ((IStore)full).CommitAsync(new([], [StoreOperation.Put("b", new byte[500_000])]), Cancel)
            );
            Assert.Contains(Database, refused.Message, StringComparison.Ordinal);
            Assert.Equal("a", Assert.Single((await full.ReadAsync(new(""), Cancel)).Records!).Path);
            Assert.Equal(CommitStatus.Committed, (await ((IStore)full).CommitAsync(new([], [StoreOperation.Put("c", Bytes("small"))]), Cancel)).Status);
        }
        await using var roomy = await SqliteStore.OpenAsync(Database, new(), Cancel);
        Assert.Equal(CommitStatus.Committed, (await ((IStore)roomy).CommitAsync(new([], [StoreOperation.Put("b", new byte[500_000])]), Cancel)).Status);
        Assert.Equal(["a", "b", "c"], (await roomy.ReadAsync(new(""), Cancel)).Records!.Select(record => record.Path));
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Lock_is_refused_with_the_reason_after_the_time_limit_and_released_when_it_comes()
    {
        await using var other = await SqliteStore.OpenAsync(Database, new() { LockDeadline = TimeSpan.FromSeconds(2) }, Cancel);
        var writeLock = await Store.TakeWriteLockAsync(Cancel);
        await Assert.ThrowsAsync<StoreBusyException>(async () => await ((IStore)other).CommitAsync(new([], [StoreOperation.Put("b", Bytes("2"))]), Cancel));
        await writeLock.DisposeAsync();
        await PutAsync("a", "1");
        Assert.Equal(CommitStatus.Committed, (await ((IStore)other).CommitAsync(new([], [StoreOperation.Put("b", Bytes("2"))]), Cancel)).Status);
    }
}
