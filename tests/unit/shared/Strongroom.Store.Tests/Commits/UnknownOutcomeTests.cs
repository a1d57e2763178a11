using System.Text;
using Strongroom.Store.Commits;

namespace Strongroom.Store.Tests.Commits;

/// <summary>The store does not reply to a commit. The committer must find the commit by its id, or prove that it never happens.</summary>
public sealed class UnknownOutcomeTests : IAsyncLifetime
{
    private readonly TestCluster _cluster = new();
    private readonly TestRecords _records = new();
    private readonly MemoryStore _memory = new();
    private SharedStore _shared = null!;
    private SealedStore _store = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await SealedStore.CreateAsync(_memory, _cluster.Keys, Cancel);
        _shared = new(_memory);
        _store = await _cluster.OpenAsync(_shared, _records);
    }

    public async ValueTask DisposeAsync()
    {
        await _store.DisposeAsync();
        _cluster.Dispose();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Commit_is_made_once_when_its_reply_is_lost(bool happened)
    {
        var times = 0;
        _shared.NoAnswer = _ => times++ == 0 ? happened : null;
        var result = await AppendAsync();
        Assert.Equal(ChangeStatus.Committed, result.Status);
        Assert.Equal("x", _records.Texts["log"]);
        Assert.Equal(2UL, _store.Position.Sequence);
        Assert.Equal(2UL, result.Position.Sequence);
        await AppendAsync();
        Assert.Equal("xx", _records.Texts["log"]);
    }

    [Fact]
    public async Task Changes_are_made_once_when_half_of_the_replies_are_lost()
    {
        var times = 0;
        _shared.NoAnswer = _ =>
            (times++ % 4) switch
            {
                0 => true,
                2 => false,
                _ => null,
            };
        for (var i = 0; i < 40; i++)
        {
            Assert.Equal(ChangeStatus.Committed, (await AppendAsync()).Status);
        }
        Assert.Equal(new string('x', 40), _records.Texts["log"]);
    }

    [Fact]
    public async Task Outcome_is_unknown_when_the_history_was_compacted_before_the_commit_was_found()
    {
        var times = 0;
        _shared.Pause(); // Otherwise a read may find the commit first.
        _shared.NoAnswer = _ => times++ == 0 ? true : null;
        _shared.AfterCommit = () => _memory.CompactAsync(new(1000), CancellationToken.None).AsTask().Wait(Cancel);
        var result = await AppendAsync();
        Assert.Equal(ChangeStatus.Unknown, result.Status);
        Assert.Equal("x", _records.Texts["log"]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Outcome_is_unknown_when_the_store_fails_without_a_reply(bool happened)
    {
        // Each second change is sent while the committer may still be answering the callers of the failed commit.
        const int Rounds = 100;
        _shared.Pause();
        for (var round = 0; round < Rounds; round++)
        {
            _shared.NoAnswer = _ =>
            {
                _shared.IsAway = true;
                return happened;
            };
            var result = await AppendAsync().WaitAsync(Waiting.Limit, Cancel);
            Assert.Equal(ChangeStatus.Unknown, result.Status);

            (_shared.NoAnswer, _shared.IsAway) = (_ => null, false);
            Assert.Equal(ChangeStatus.Committed, (await AppendAsync()).Status);
        }
        Assert.Equal(new string('x', happened ? 2 * Rounds : Rounds), _records.Texts["log"]);
    }

    [Fact]
    public async Task Refusal_after_an_attempt_without_a_reply_does_not_claim_that_nothing_changed()
    {
        var times = 0;
        _shared.NoAnswer = _ => times++ == 0 ? false : throw new StoreAwayException("the store is away");
        Assert.Equal(ChangeStatus.Unknown, (await AppendAsync()).Status);
    }

    [Fact]
    public async Task Change_is_refused_when_the_store_fails_after_a_conflict()
    {
        _shared.Pause();
        await using var other = await _cluster.OpenAsync(new SharedStore(_memory), new TestRecords(), "hsm-b");
        await other.PutAsync("a", "x");
        _shared.NoAnswer = _ =>
        {
            _shared.IsAway = true;
            return null;
        };
        await Assert.ThrowsAsync<StoreAwayException>(() => AppendAsync().WaitAsync(Waiting.Limit, Cancel));

        (_shared.NoAnswer, _shared.IsAway) = (_ => null, false);
        Assert.Equal(ChangeStatus.Committed, (await AppendAsync()).Status);
        Assert.Equal("x", _records.Texts["log"]);
        _shared.Resume();
    }

    private async Task<CommitResult<int>> AppendAsync() =>
        await _store.Committer.CommitAsync(
            _ => Proposal.Write(0, Change.Put("log", Encoding.UTF8.GetBytes(_records.Texts.GetValueOrDefault("log", "") + "x"))),
            Cancel
        );
}
