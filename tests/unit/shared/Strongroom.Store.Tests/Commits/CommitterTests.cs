using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using Strongroom.Store.Commits;
using Strongroom.Store.Heads;

namespace Strongroom.Store.Tests.Commits;

public sealed class CommitterTests : IAsyncLifetime
{
    private readonly TestCluster _cluster = new();
    private readonly TestRecords _records = new();
    private readonly MemoryStore _memory = new();
    private SealedStore _store = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await SealedStore.CreateAsync(_memory, _cluster.Keys, Cancel);
        _store = await _cluster.OpenAsync(_memory, _records);
    }

    public async ValueTask DisposeAsync()
    {
        await _store.DisposeAsync();
        _cluster.Dispose();
    }

    [Fact]
    public async Task Change_is_applied_and_anchored_before_its_caller_gets_the_result()
    {
        var result = await _store.PutAsync("a", "text");
        Assert.Equal(ChangeStatus.Committed, result.Status);
        Assert.Equal("done", result.Value);
        Assert.Equal(2UL, result.Position.Sequence);
        Assert.Equal("text", _records.Texts["a"]);
        Assert.Equal(result.Position, _store.Position);
        await _store.DisposeAsync();
        Assert.Equal(result.Position, _cluster.OpenAnchor().Position);
    }

    /// <summary>A client that reads the new text at that moment sends this position to other HSMs.</summary>
    [Fact]
    public async Task Position_of_a_commit_is_visible_while_it_is_applied()
    {
        var others = new TestRecords();
        await using var other = await _cluster.OpenAsync(_memory, others, "hsm-b");
        var told = new ConcurrentQueue<(HeadPosition Shown, HeadPosition Applied)>();
        _records.WhileApplying = applied => told.Enqueue((_store.VisiblePosition, applied));
        others.WhileApplying = applied => told.Enqueue((other.VisiblePosition, applied));
        var own = await _store.PutAsync("a", "text");
        await other.CatchUpAsync();
        Assert.Equal([(own.Position, own.Position), (own.Position, own.Position)], told);
    }

    [Fact]
    public async Task Change_without_writes_returns_its_refusal_and_commits_nothing()
    {
        var before = _store.Position;
        var result = await _store.Committer.CommitAsync(_ => Proposal.Refuse("no such user"), Cancel);
        Assert.Equal((ChangeStatus.Refused, "no such user", before), (result.Status, result.Value, result.Position));
        Assert.Equal(before, _store.Position);
    }

    [Fact]
    public async Task Concurrent_changes_share_commits()
    {
        // All changes are already waiting when the first one is committed, even on a slow machine.
        var gate = new SemaphoreSlim(0);
        var blocking = _store
            .Committer.CommitAsync(
                _ =>
                {
                    gate.Wait(Cancel);
                    return Proposal.Refuse(0);
                },
                Cancel
            )
            .AsTask();
        List<Task> changes = [.. Enumerable.Range(0, 2000).Select(i => _store.PutAsync($"objects/{i}", "x"))];
        gate.Release();
        await Task.WhenAll([blocking, .. changes]);
        Assert.Equal(2000, _records.Texts.Count);
        Assert.True(_store.Position.Sequence < 500, $"{_store.Position.Sequence} commits");
    }

    [Fact]
    public async Task Each_change_to_a_record_sees_the_previous_one()
    {
        await Task.WhenAll(Enumerable.Range(0, 300).Select(_ => _store.Committer.CommitAsync(Increment, Cancel).AsTask()));
        Assert.Equal("300", _records.Texts["counter"]);
    }

    [Fact]
    public async Task Change_is_evaluated_again_when_a_record_that_it_read_has_changed()
    {
        // Each change creates a record if there are fewer than ten, and makes itself depend on the record "last". Without that dependency, more than ten
        // changes of one batch would pass.
        var results = await Task.WhenAll(
            Enumerable
                .Range(0, 50)
                .Select(i =>
                    _store
                        .Committer.CommitAsync(
                            view =>
                            {
                                view.Version("last");
                                return _records.Texts.Count(record => record.Key.StartsWith("o/", StringComparison.Ordinal)) < 10
                                    ? Proposal.Write(true, Change.Put($"o/{i}", new byte[1]), Change.Put("last", Encoding.UTF8.GetBytes($"{i}")))
                                    : Proposal.Refuse(false);
                            },
                            Cancel
                        )
                        .AsTask()
                )
        );
        Assert.Equal(10, results.Count(result => result.Value));
        Assert.Equal(10, results.Count(result => result.Status == ChangeStatus.Committed));
    }

    [Fact]
    public async Task Refusal_is_evaluated_again_when_it_depends_on_the_same_batch()
    {
        var gate = new SemaphoreSlim(0);
        var blocking = _store
            .Committer.CommitAsync(
                _ =>
                {
                    gate.Wait(Cancel);
                    return Proposal.Refuse(0);
                },
                Cancel
            )
            .AsTask();
        var writing = _store.PutAsync("user", "x");
        var asking = _store.Committer.CommitAsync(view => Proposal.Refuse(view.Version("user") is not null), Cancel).AsTask();
        gate.Release();
        await blocking;
        await writing;
        Assert.True((await asking).Value);
    }

    [Fact]
    public async Task Delete_removes_a_record_and_commits_nothing_when_there_is_none()
    {
        await _store.PutAsync("a", "x");
        await _store.DeleteAsync("a");
        Assert.Empty(_records.Texts);
        var before = _store.Position;
        Assert.Equal(ChangeStatus.Committed, (await _store.DeleteAsync("a")).Status);
        Assert.Equal(before, _store.Position);
    }

    [Fact]
    public async Task Failed_or_excessive_change_affects_only_its_own_caller()
    {
        var bystander = _store.PutAsync("a", "x");
        await Assert.ThrowsAsync<InvalidTimeZoneException>(async () =>
            await _store.Committer.CommitAsync<int>(_ => throw new InvalidTimeZoneException(), Cancel)
        );
        await RefusedAsync([.. Enumerable.Range(0, Committer.ChangesPerProposal + 1).Select(i => Change.Put($"{i}", new byte[1]))]);
        await RefusedAsync([Change.Put("big", new byte[StoreLimits.TransactionBytes])]);
        await RefusedAsync([Change.Put("head", new byte[1])]);
        await RefusedAsync([Change.Put("twice", new byte[1]), Change.Delete("twice")]);
        Assert.Equal(ChangeStatus.Committed, (await bystander).Status);
        Assert.False(_store.Stopped.IsCompleted);

        async Task RefusedAsync(IReadOnlyList<Change> changes) =>
            await Assert.ThrowsAsync<ArgumentException>(async () => await _store.Committer.CommitAsync(_ => Proposal.Write(0, changes), Cancel));
    }

    [Fact]
    public async Task Large_changes_are_divided_into_commits_that_the_store_accepts()
    {
        await Task.WhenAll(
            Enumerable.Range(0, 10).Select(i => _store.Committer.CommitAsync(_ => Proposal.Write(0, Change.Put($"{i}", new byte[700_000])), Cancel).AsTask())
        );
        Assert.Equal(10, _records.Texts.Count);
        await Task.WhenAll(
            Enumerable
                .Range(0, 10)
                .Select(i =>
                    _store
                        .Committer.CommitAsync(_ => Proposal.Write(0, [.. Enumerable.Range(0, 100).Select(n => Change.Put($"{i}/{n}", new byte[1]))]), Cancel)
                        .AsTask()
                )
        );
        Assert.Equal(1010, _records.Texts.Count);
    }

    [Fact]
    public async Task Cancelled_change_is_not_made_while_it_waits()
    {
        var gate = new SemaphoreSlim(0);
        var blocking = _store
            .Committer.CommitAsync(
                _ =>
                {
                    gate.Wait(Cancel);
                    return Proposal.Refuse(0);
                },
                Cancel
            )
            .AsTask();
        using var gone = new CancellationTokenSource();
        var cancelled = _store.Committer.CommitAsync(_ => Proposal.Write(0, Change.Put("a", new byte[1])), gone.Token).AsTask();
        await gone.CancelAsync();
        gate.Release();
        await blocking;
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        Assert.Empty(_records.Texts);
    }

    [Fact]
    public async Task Changes_are_refused_with_the_reason_after_closing()
    {
        await _store.DisposeAsync();
        var refusal = await Assert.ThrowsAsync<StoreStoppedException>(() => _store.PutAsync("a", "x"));
        Assert.Contains("closed", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_committers_of_one_store_lose_no_change()
    {
        var others = new TestRecords();
        await using var other = await _cluster.OpenAsync(new SharedStore(_memory), others, "hsm-b");
        await Task.WhenAll(
            Enumerable
                .Range(0, 200)
                .SelectMany(_ =>
                    (Task[])
                        [_store.Committer.CommitAsync(Increment, Cancel).AsTask(), other.Committer.CommitAsync(view => IncrementIn(others), Cancel).AsTask()]
                )
        );
        Assert.True(await _store.CatchUpAsync(other.Position, TimeSpan.FromSeconds(60), Cancel));
        Assert.True(await other.CatchUpAsync(_store.Position, TimeSpan.FromSeconds(60), Cancel));
        Assert.Equal("400", _records.Texts["counter"]);
        Assert.Equal("400", others.Texts["counter"]);
        Assert.Equal(others.Applied.Skip(1).Order(), others.Applied.Skip(1));
    }

    [Fact]
    public async Task Commits_of_another_writer_are_received_automatically()
    {
        var others = new TestRecords();
        await using var other = await _cluster.OpenAsync(new SharedStore(_memory), others, "hsm-b");
        var result = await _store.PutAsync("a", "x");
        Assert.True(await other.CatchUpAsync(result.Position, TimeSpan.FromSeconds(60), Cancel));
        Assert.Equal("x", others.Texts["a"]);
        Assert.False(await other.CatchUpAsync(new(1, 99), TimeSpan.FromMilliseconds(100), Cancel));
    }

    [Fact]
    public async Task Reader_finds_the_differences_when_the_history_was_compacted()
    {
        await _store.PutAsync("stays", "x");
        await _store.PutAsync("changes", "old");
        await _store.PutAsync("goes", "x");
        var others = new TestRecords();
        var paused = new SharedStore(_memory);
        await using var other = await _cluster.OpenAsync(paused, others, "hsm-b");
        paused.Pause();
        await _store.PutAsync("changes", "new");
        await _store.DeleteAsync("goes");
        await _store.PutAsync("comes", "x");
        await _memory.CompactAsync(new(100), Cancel);
        paused.Resume();
        Assert.True(await other.CatchUpAsync(_store.Position, TimeSpan.FromSeconds(60), Cancel));
        Assert.Equal(
            [("changes", "new"), ("comes", "x"), ("stays", "x")],
            others.Texts.OrderBy(record => record.Key).Select(record => (record.Key, record.Value))
        );
        Assert.Equal(ChangeStatus.Committed, (await other.PutAsync("more", "x")).Status);
    }

    [Fact]
    public async Task Reader_loses_no_change_when_the_store_fails_during_a_scan()
    {
        var others = new TestRecords();
        var paused = new SharedStore(_memory) { PageSize = 1 };
        paused.Pause();
        await using var other = await _cluster.OpenAsync(paused, others, "hsm-b");
        await _store.PutAsync("comes", "x");
        await _memory.CompactAsync(new(100), Cancel);
        paused.FailsRead = request => request.After is not null;
        await Assert.ThrowsAsync<StoreAwayException>(other.CatchUpAsync);

        paused.FailsRead = _ => false;
        await other.CatchUpAsync();

        Assert.Equal("x", others.Texts["comes"]);
    }

    private Proposal<int> Increment(ISealedView view) => IncrementIn(_records);

    private static Proposal<int> IncrementIn(TestRecords records)
    {
        var next = int.Parse(records.Texts.GetValueOrDefault("counter", "0"), CultureInfo.InvariantCulture) + 1;
        return Proposal.Write(next, Change.Put("counter", Encoding.UTF8.GetBytes($"{next}")));
    }
}
