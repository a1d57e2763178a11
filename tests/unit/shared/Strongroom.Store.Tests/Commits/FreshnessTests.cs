using Strongroom.Files;
using Strongroom.Store.Commits;

namespace Strongroom.Store.Tests.Commits;

/// <summary>The reads that permit calls, beside a commit that hangs.</summary>
public sealed class FreshnessTests : IAsyncLifetime
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(1),
        Patience = TimeSpan.FromMinutes(1);

    private readonly TestCluster _cluster = new();
    private readonly TestRecords _records = new();
    private readonly MemoryStore _memory = new();
    private readonly SteppedClock _clock = new();
    private readonly TaskCompletionSource _hangs = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _continues = new();
    private SharedStore _link = null!;
    private SealedStore _own = null!;
    private SealedStore _other = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await SealedStore.CreateAsync(_memory, _cluster.Keys, Cancel);
        _link = new(_memory);
        _link.Pause();
        _own = await _cluster.OpenAsync(_link, _records);
        _other = await _cluster.OpenAsync(_memory, new TestRecords(), "hsm-b");
    }

    public async ValueTask DisposeAsync()
    {
        _continues.TrySetResult();
        await _own.DisposeAsync();
        await _other.DisposeAsync();
        _cluster.Dispose();
    }

    [Fact]
    public async Task Revocation_arrives_while_an_own_commit_hangs()
    {
        _link.NoAnswer = _ => Hang();
        var freshness = new Freshness(_own, _clock);
        await _other.PutAsync("user", "revoked");
        var own = _own.PutAsync("key", "own");
        await _hangs.Task;
        _clock.Time += Limit;
        Assert.False(freshness.IsWithin(Limit));

        Assert.True(await freshness.TryReadAsync(Limit, Patience, Cancel));
        Assert.Equal(("revoked", true, false), (_records.Texts["user"], freshness.IsWithin(Limit), own.IsCompleted));

        // The commit now conflicts with a head that is already applied.
        _continues.SetResult();
        Assert.Equal(ChangeStatus.Committed, (await own).Status);
        Assert.Equal("own", _records.Texts["key"]);
    }

    [Fact]
    public async Task Own_commit_that_a_read_finds_before_its_reply_is_lost_is_made_once()
    {
        (_link.NoAnswer, _link.AfterCommit) = (_ => true, () => Hang());
        var own = _own.PutAsync("key", "own");
        await _hangs.Task;
        await new Freshness(_own, _clock).ReadAsync();
        var found = _own.Position;

        _continues.SetResult();
        Assert.Equal((ChangeStatus.Committed, found), ((await own).Status, (await own).Position));
        Assert.Equal((found, found, 1UL), (_own.Position, _own.Anchor.Position, _own.OwnCommits));
    }

    [Fact]
    public async Task Reads_beside_many_writers_lose_and_repeat_no_commit()
    {
        var freshness = new Freshness(_own, _clock);
        var writing = Task.WhenAll(new[] { _own, _other }.Select((store, writer) => Task.Run(() => WriteAsync(store, writer), Cancel)));
        while (!writing.IsCompleted)
        {
            await freshness.ReadAsync();
        }

        await writing;
        await freshness.ReadAsync();
        Assert.Equal((200, 201UL), (_records.Texts.Count, _own.Position.Sequence));

        static async Task WriteAsync(SealedStore store, int writer)
        {
            for (var number = 0; number < 100; number++)
            {
                await store.PutAsync($"{writer}/{number}", "text");
            }
        }
    }

    [Fact]
    public async Task Failed_read_permits_nothing()
    {
        var freshness = new Freshness(_own, _clock);
        (_link.IsAway, _clock.Time) = (true, _clock.Time + Limit);
        await Assert.ThrowsAsync<StoreAwayException>(() => freshness.TryReadAsync(Limit, Patience, Cancel).AsTask());
        Assert.False(freshness.IsWithin(Limit));
    }

    private bool? Hang()
    {
        _hangs.TrySetResult();
        _continues.Task.Wait(Cancel);
        return null;
    }

    private sealed class SteppedClock : BootClock
    {
        public TimeSpan Time { get; set; } = TimeSpan.FromHours(1);

        public override TimeSpan Now => Time;
    }
}
