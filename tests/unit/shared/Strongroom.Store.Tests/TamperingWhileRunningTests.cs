using Strongroom.Store.Anchors;
using Strongroom.Store.Commits;
using Strongroom.Store.Sqlite;

namespace Strongroom.Store.Tests;

/// <summary>
/// The store's files are changed while an HSM is running. The HSM must stop and name the file, even if there is no commit, and before it
/// acknowledges another one.
/// </summary>
public sealed class TamperingWhileRunningTests : IAsyncLifetime
{
    private readonly TestCluster _cluster = new();
    private SealedStore _store = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Wal => _cluster.Database + "-wal";

    private string Shm => _cluster.Database + "-shm";

    private string Yesterday => _cluster.Folder.File("yesterday.db");

    public async ValueTask InitializeAsync()
    {
        await _cluster.CreateClusterAsync();
        await using (var store = await _cluster.OpenAsync(new TestRecords()))
        {
            await store.PutAsync("a", "yesterday");
        }
        File.Copy(_cluster.Database, Yesterday);
        _store = await _cluster.OpenAsync(new TestRecords());
        for (var i = 0; i < 20; i++)
        {
            await _store.PutAsync($"today/{i}", new string('x', 1000));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _store.DisposeAsync();
        _cluster.Dispose();
    }

    [Fact]
    public async Task Replacing_the_database_stops_the_store()
    {
        File.Copy(Yesterday, Yesterday + ".copy");
        File.Move(Yesterday + ".copy", _cluster.Database, overwrite: true);
        await StopsAsync(_cluster.Database);
    }

    [Fact]
    public async Task Renaming_the_database_stops_the_store()
    {
        File.Move(_cluster.Database, _cluster.Database + ".away");
        await StopsAsync(_cluster.Database);
    }

    [Fact]
    public async Task Renaming_the_WAL_stops_the_store()
    {
        File.Move(Wal, Wal + ".away");
        await StopsAsync(Wal);
    }

    [Fact]
    public async Task Copying_the_WAL_stops_the_store()
    {
        File.Copy(Wal, Wal + ".copy");
        File.Move(Wal + ".copy", Wal, overwrite: true);
        await StopsAsync(Wal);
    }

    [Fact]
    public async Task Removing_the_shared_memory_file_stops_the_store()
    {
        File.Delete(Shm);
        await StopsAsync(Shm);
    }

    [Theory]
    [InlineData(10)] // the header of the index
    [InlineData(96)] // how much of the WAL has been copied into the database
    [InlineData(140)] // the page number of a frame
    [InlineData(3000)]
    [InlineData(32767)] // the end of the hash table
    public async Task Changing_one_bit_of_the_shared_memory_stops_the_store(long at)
    {
        Overwrite(Shm, [(byte)(ReadByte(Shm, at) ^ 1)], at);
        await StopsAsync(Shm);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(100)]
    public async Task Truncating_the_shared_memory_stops_the_store(int remains)
    {
        // Truncates the file under the write lock, when no process reads it. A process that reads behind the file's end would crash.
        await _store.Committer.CommitAsync(
            _ =>
            {
                using var file = File.OpenHandle(Shm, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
                RandomAccess.SetLength(file, RandomAccess.GetLength(file) * remains / 101);
                return Proposal.Refuse(0);
            },
            Cancel
        );
        await StopsAsync(Shm);
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Read_marks_in_the_shared_memory_do_not_stop_the_store()
    {
        for (var i = 0; i < 50; i++)
        {
            await _store.PutAsync($"read between/{i}", "x");
            RawDatabase.Value(_cluster.Database, "head");
        }
        await RealTime.PassAsync(1500);
        await _store.PutAsync("goes on", "x");
    }

    [Fact]
    public async Task Removing_the_lock_file_stops_the_store()
    {
        File.Delete(_cluster.Database + "-lock");
        await StopsAsync(_cluster.Database + "-lock");
    }

    [Fact]
    public async Task Overwriting_the_database_stops_the_store()
    {
        await Waiting.UntilFileTimeMovesAsync();
        Overwrite(_cluster.Database, File.ReadAllBytes(Yesterday), 0);
        await StopsAsync(_cluster.Database);
    }

    [Fact]
    public async Task Changing_one_bit_of_the_database_stops_the_store()
    {
        await Waiting.UntilFileTimeMovesAsync();
        var at = new FileInfo(_cluster.Database).Length / 2;
        Overwrite(_cluster.Database, [(byte)(ReadByte(_cluster.Database, at) ^ 4)], at);
        await StopsAsync(_cluster.Database);
    }

    [Fact]
    public async Task Truncating_the_WAL_stops_the_store()
    {
        await Waiting.UntilFileTimeMovesAsync();
        using (var file = File.OpenHandle(Wal, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
        {
            RandomAccess.SetLength(file, RandomAccess.GetLength(file) / 2);
        }

        // SQLite may notice this first. Then the error names the database.
        await StopsAsync(Wal, _cluster.Database);
    }

    [Fact]
    public async Task Changing_one_bit_of_the_WAL_stops_the_store()
    {
        await Waiting.UntilFileTimeMovesAsync();
        Overwrite(Wal, [(byte)(ReadByte(Wal, 5000) ^ 1)], 5000);
        await StopsAsync(Wal);
    }

    [Fact]
    public async Task Commit_is_refused_immediately_when_the_files_were_exchanged()
    {
        File.Move(_cluster.Database, _cluster.Database + ".away");
        File.Copy(Yesterday, _cluster.Database);
        var refusal = await Assert.ThrowsAsync<StoreStoppedException>(() => _store.PutAsync("late", "x"));
        Assert.Contains(_cluster.Database, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Records_of_a_program_that_is_not_an_HSM_stop_the_store()
    {
        await Waiting.UntilFileTimeMovesAsync();
        RawDatabase.Execute(_cluster.Database, "DELETE FROM records WHERE path='a'");
        await StopsAsync(Wal);
    }

    [Fact]
    public async Task Commits_without_a_head_stop_the_store()
    {
        await using var intruder = await SqliteStore.OpenAsync(_cluster.Database, new(), Cancel);
        await ((IStore)intruder).CommitAsync(new([], [StoreOperation.Delete("a")]), Cancel);
        var cause = await _store.Stopped.WaitAsync(Waiting.Limit, Cancel);
        Assert.Contains("without the head", cause.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Writing_an_old_head_over_the_new_one_stops_the_store()
    {
        var old = RawDatabase.Value(Yesterday, "head");
        await using var intruder = await SqliteStore.OpenAsync(_cluster.Database, new(), Cancel);
        await ((IStore)intruder).CommitAsync(new([], [StoreOperation.Put("head", old)]), Cancel);
        Assert.IsType<RollbackException>(await _store.Stopped.WaitAsync(Waiting.Limit, Cancel));
    }

    [Fact]
    public async Task Replacing_the_anchor_stops_the_store()
    {
        var path = _cluster.AnchorPath("hsm-a");
        File.Copy(path, path + ".copy");
        File.Move(path + ".copy", path, overwrite: true);
        await Assert.ThrowsAsync<StoreStoppedException>(() => _store.PutAsync("late", "x"));
        Assert.Equal(path, Assert.IsType<StoreDamagedException>(await _store.Stopped).What);
    }

    private async Task StopsAsync(params string[] anyOf)
    {
        var cause = await _store.Stopped.WaitAsync(Waiting.Limit, Cancel);
        Assert.Contains(Assert.IsType<StoreDamagedException>(cause).What, anyOf);
        await Assert.ThrowsAsync<StoreStoppedException>(() => _store.PutAsync("late", "x"));
    }

    private static byte ReadByte(string path, long at)
    {
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        Span<byte> one = stackalloc byte[1];
        Assert.Equal(1, RandomAccess.Read(file, one, at));
        return one[0];
    }

    private static void Overwrite(string path, byte[] bytes, long at)
    {
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        RandomAccess.Write(file, bytes, at);
    }
}
