using System.Net;
using Strongroom.Faults;
using Strongroom.Store.Etcd;

namespace Strongroom.Store.Tests.Etcd;

/// <summary>
/// Runs the tests that every store must pass, and tests for features that only an etcd store has: several processes in a queue, a history
/// shared with others, and lost replies.
/// </summary>
[SystemTest(Needs.Etcd)]
public sealed class EtcdStoreTests(SharedEtcd etcd) : StoreContract
{
    private string _location = "";

    private protected override async ValueTask<IStore> CreateAsync()
    {
        _location = await etcd.CreateAsync();
        return await OpenAsync();
    }

    [Fact]
    public async Task Committed_records_exist_after_reopening()
    {
        var revision = await PutAsync("a", "1");
        await Store.DisposeAsync();
        await using var again = await OpenAsync();
        Assert.Equal(revision, Assert.Single((await again.ReadAsync(new(""), Cancel)).Records!).Modified);
    }

    [Fact]
    public async Task Create_refuses_an_existing_store_and_Open_refuses_a_missing_one()
    {
        var kind = new EtcdStoreKind();
        var other = (await etcd.Servers).Location($"none-{Guid.NewGuid():n}");
        Assert.True(await kind.ExistsAsync(_location, Cancel));
        Assert.False(await kind.ExistsAsync(other, Cancel));
        await Assert.ThrowsAsync<IOException>(async () => await kind.CreateAsync(_location, Cancel));
        await Assert.ThrowsAsync<StoreDamagedException>(async () => await kind.OpenAsync(other, Cancel));
    }

    [Fact]
    public async Task Clusters_in_the_same_etcd_do_not_see_each_other()
    {
        await PutAsync("a", "1");
        await using var watch = Store.Watch("", (await Store.ReadAsync(new(""), Cancel)).At);
        await using var other = await new EtcdStoreKind().OpenAsync(await etcd.CreateAsync(), Cancel);
        var theirs = await other.CommitAsync(new([new("a", Revision.None)], [StoreOperation.Put("a", Bytes("theirs"))]), Cancel);
        Assert.Equal(CommitStatus.Committed, theirs.Status);
        Assert.Equal("1", Text(Assert.Single((await Store.ReadAsync(new(""), Cancel)).Records!).Value));
        Assert.Empty((await watch.CatchUpAsync(Cancel)).Changes!);

        // The compaction of the other cluster removes revisions after the last commit here. This does no harm, because no change of this
        // cluster is lost.
        await other.CompactAsync(theirs.Revision, Cancel);
        await using var late = Store.Watch("", (await Store.ReadAsync(new("a"), Cancel)).Records![0].Modified);
        Assert.Empty((await late.CatchUpAsync(Cancel)).Changes!);
    }

    [Fact]
    public async Task Watch_wakes_for_a_commit_of_another_process()
    {
        await using var other = await OpenAsync();
        await using var watch = Store.Watch("", await PutAsync("a", "1"));
        var waiting = watch.WaitAsync(Cancel).AsTask();
        await other.CommitAsync(new([], [StoreOperation.Put("b", Bytes("2"))]), Cancel);
        await waiting.WaitAsync(TimeSpan.FromSeconds(60), Cancel);
        Assert.Equal("b", Assert.Single((await watch.CatchUpAsync(Cancel)).Changes!).Path);
    }

    [Fact]
    public async Task Writers_that_compare_the_same_record_succeed_at_the_second_attempt_if_none_is_skipped() =>
        Assert.InRange(await CountAttemptsOfRivalsAsync(maxLockTime: Waiting.Limit), 50, 149);

    // On a busy machine, every write can take too long. That must cost only further attempts.
    [Fact]
    public async Task Writers_lose_no_commit_when_they_skip_each_other() => Assert.True(await CountAttemptsOfRivalsAsync(TimeSpan.FromMilliseconds(1)) >= 50);

    // Five writers add ten to one number each.
    private async Task<int> CountAttemptsOfRivalsAsync(TimeSpan maxLockTime)
    {
        await PutAsync("head", "0");
        var stores = new List<IStore>();
        for (var i = 0; i < 5; i++)
        {
            stores.Add(await SharedEtcd.OpenAsync(_location, maxLockTime));
        }
        var attempts = await Task.WhenAll(
            stores.Select(store =>
                Task.Run(
                    async () =>
                    {
                        var attempts = 0;
                        for (var commit = 0; commit < 10; commit++)
                        {
                            await using var writeLock = await store.TakeWriteLockAsync(Cancel);
                            CommitOutcome outcome;
                            do
                            {
                                attempts++;
                                var head = (await store.ReadAsync(new("head"), Cancel)).Records![0];
                                outcome = await writeLock.CommitAsync(
                                    new([new("head", head.Modified)], [StoreOperation.Put("head", Bytes($"{int.Parse(Text(head.Value)) + 1}"))]),
                                    Cancel
                                );
                            } while (outcome.Status != CommitStatus.Committed);
                        }
                        return attempts;
                    },
                    Cancel
                )
            )
        );
        Assert.Equal("50", Text((await Store.ReadAsync(new("head"), Cancel)).Records![0].Value));
        foreach (var store in stores)
        {
            await store.DisposeAsync();
        }

        return attempts.Sum();
    }

    [Fact]
    public async Task Lock_of_a_failed_writer_is_skipped()
    {
        var revision = await PutAsync("a", "1");
        await using var dead = await OpenAsync();
        var writeLock = await dead.TakeWriteLockAsync(Cancel);
        Assert.Equal(
            CommitStatus.Conflict,
            (await writeLock.CommitAsync(new([new("a", Revision.None)], [StoreOperation.Put("a", Bytes("2"))]), Cancel)).Status
        );
        var outcome = await Store
            .CommitAsync(new([new("a", revision)], [StoreOperation.Put("a", Bytes("3"))]), Cancel)
            .AsTask()
            .WaitAsync(TimeSpan.FromSeconds(30), Cancel);
        Assert.Equal(CommitStatus.Committed, outcome.Status);
        await writeLock.DisposeAsync();
    }

    [Fact]
    public async Task History_stays_within_its_limits()
    {
        await using IStore store = await EtcdStore.OpenAsync(EtcdLocation.Parse(_location), new() { HistoryCommits = 32, HistoryBytes = 1 << 20 }, Cancel);
        var first = await PutAsync("a", "1");
        await using var watch = store.Watch("", first);
        for (var i = 0; i < 50; i++)
        {
            await store.CommitAsync(new([], [StoreOperation.Put("a", Bytes($"{i}"))]), Cancel);
            await watch.CatchUpAsync(Cancel);
        }
        Assert.True((await store.ReadAsync(new(""), Cancel)).Compacted > first);
        Assert.NotNull((await store.ReadAsync(new(""), Cancel)).Records);
    }

    [Fact]
    public async Task Records_are_returned_in_several_pages_when_they_are_too_large_for_one()
    {
        for (var i = 0; i < 10; i++)
        {
            await Store.CommitAsync(new([], [StoreOperation.Put($"{i}", new byte[1 << 20])]), Cancel);
        }
        var pages = new List<ReadPage> { await Store.ReadAsync(new(""), Cancel) };
        while (pages[^1].Next is { } next)
        {
            pages.Add(await Store.ReadAsync(new("", pages[0].At, next), Cancel));
        }
        Assert.True(pages.Count > 1);
        Assert.Equal(Enumerable.Range(0, 10).Select(i => $"{i}"), pages.SelectMany(page => page.Records!).Select(record => record.Path));
    }

    [Fact]
    public async Task Watch_finds_a_commit_whose_reply_was_lost()
    {
        var servers = await etcd.Servers;
        await using var path = new NetworkPath(IPEndPoint.Parse(servers.Addresses[0]));
        await using IStore store = await new EtcdStoreKind().OpenAsync(
            _location.Replace(string.Join(',', servers.Addresses), path.EndPoint.ToString(), StringComparison.Ordinal),
            Cancel
        );
        await using var watch = store.Watch("", await PutAsync("a", "1"));
        Assert.Empty((await watch.CatchUpAsync(Cancel)).Changes!);

        await using var here = Store.Watch("", (await Store.ReadAsync(new(""), Cancel)).At);
        path.LoseAnswers(alsoOnNewConnections: true);
        var commit = store.CommitAsync(new([], [StoreOperation.Put("a", Bytes("2"))]), Cancel).AsTask();
        await here.WaitAsync(Cancel).AsTask().WaitAsync(TimeSpan.FromSeconds(60), Cancel);
        path.Cut();
        Assert.Equal(CommitOutcome.Unknown, await commit);
        Assert.Equal("2", Text(Assert.Single((await watch.CatchUpAsync(Cancel)).Changes!).Value!.Value));
    }

    [Fact]
    public async Task Reads_and_watches_leave_a_silent_member()
    {
        var servers = await etcd.Servers;
        await using var path = new NetworkPath(IPEndPoint.Parse(servers.Addresses[0]));
        await using IStore store = await new EtcdStoreKind().OpenAsync(
            _location.Replace(servers.Addresses[0], path.EndPoint.ToString(), StringComparison.Ordinal),
            Cancel
        );
        await using var watch = store.Watch("", await PutAsync("a", "1"));
        Assert.Empty((await watch.CatchUpAsync(Cancel)).Changes!);
        path.LoseAnswers(alsoOnNewConnections: true);
        await PutAsync("a", "2");
        Assert.Equal("2", Text(Assert.Single((await watch.CatchUpAsync(Cancel)).Changes!).Value!.Value));
    }

    private async Task<IStore> OpenAsync() => await new EtcdStoreKind().OpenAsync(_location, Cancel);
}
