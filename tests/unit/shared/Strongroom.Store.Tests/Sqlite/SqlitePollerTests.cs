using Strongroom.Store.Sqlite;

namespace Strongroom.Store.Tests.Sqlite;

/// <summary>Tests the loop that notices commits of other HSMs, with simulated faults.</summary>
public sealed class SqlitePollerTests : IDisposable
{
    private readonly TestFolder _folder = new();
    private readonly SqliteStoreOptions _options = new() { PollInterval = TimeSpan.FromMilliseconds(1) };
    private readonly SqliteFiles _files;

    public SqlitePollerTests()
    {
        _files = new SqliteFiles(_folder.File("store.db"));
        SqliteStore.Create(_files.Database);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Commits_are_noticed_after_temporary_faults()
    {
        await using var store = await SqliteStore.OpenAsync(_files.Database, _options, Cancel);
        using var lockFile = new WriteLockFile(_files, _options);
        var faults = new Queue<Exception>([new StoreBusyException("busy"), new StoreFullException("full", null), new IOException("full", hresult: 28)]);
        await using var poller = new SqlitePoller(
            () => Throw(faults),
            lockFile,
            new SqliteReader(SqliteDatabase.Connect(_files.Database), _files),
            Revision.None,
            _options
        );
        poller.Start();
        await ((IStore)store).CommitAsync(new([], [StoreOperation.Put("a", "1"u8.ToArray())]), Cancel);
        await poller.WaitForNewerAsync(Revision.None, Cancel).AsTask().WaitAsync(Waiting.Limit, Cancel);
        Assert.Empty(faults);
    }

    [Fact]
    public async Task Waiting_for_commits_fails_with_the_cause_after_an_unexpected_fault()
    {
        using var lockFile = new WriteLockFile(_files, _options);
        await using var poller = new SqlitePoller(
            () => throw new InvalidOperationException("a defect"),
            lockFile,
            new SqliteReader(SqliteDatabase.Connect(_files.Database), _files),
            Revision.None,
            _options
        );
        poller.Start();
        var found = await Assert.ThrowsAsync<StoreException>(() => poller.WaitForNewerAsync(Revision.None, Cancel).AsTask().WaitAsync(Waiting.Limit, Cancel));
        Assert.Contains("a defect", found.Message, StringComparison.Ordinal);
    }

    private static void Throw(Queue<Exception> faults)
    {
        if (faults.TryDequeue(out var fault))
        {
            throw fault;
        }
    }
}
