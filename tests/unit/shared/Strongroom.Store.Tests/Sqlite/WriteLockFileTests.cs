using Strongroom.Store.Sqlite;

namespace Strongroom.Store.Tests.Sqlite;

/// <summary>The queue of writers. Each HSM has its own open lock file.</summary>
public sealed class WriteLockFileTests : IDisposable
{
    private readonly TestFolder _folder = new();
    private readonly WriteLockFile _holder;
    private readonly WriteLockFile _waiting;
    private readonly WriteLockFile _third;

    public WriteLockFileTests() => (_holder, _waiting, _third) = (Open(), Open(), Open());

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _holder.Dispose();
        _waiting.Dispose();
        _third.Dispose();
        _folder.Dispose();
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Abandoned_wait_does_not_release_a_later_lock_of_the_same_HSM()
    {
        await _holder.TakeAsync(Cancel);
        await GiveUpAsync();
        await GiveUpAsync();
        var later = _waiting.TakeAsync(Cancel).AsTask();
        _holder.ReleaseLock();
        await later;

        // At about this time, the abandoned waits get the lock and release it.
        for (var i = 0; i < 50; i++)
        {
            Assert.False(_third.TryTake());
            await RealTime.PassAsync(1);
        }

        _waiting.ReleaseLock();
        await _third.TakeAsync(Cancel);
        _third.ReleaseLock();
    }

    [Fact]
    public async Task Abandoned_wait_does_not_block_other_writers()
    {
        await _holder.TakeAsync(Cancel);
        await GiveUpAsync();
        _holder.ReleaseLock();
        await _third.TakeAsync(Cancel);
        _third.ReleaseLock();
        await _waiting.TakeAsync(Cancel);
        _waiting.ReleaseLock();
    }

    private async Task GiveUpAsync()
    {
        using var patience = new CancellationTokenSource();
        var wait = _waiting.TakeAsync(patience.Token).AsTask();
        await patience.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => wait);
    }

    private WriteLockFile Open() => new(new SqliteFiles(_folder.File("store.db")), new());
}
