using System.Formats.Cbor;
using Strongroom.Store.Anchors;
using Strongroom.Store.Heads;
using Strongroom.Store.Sqlite;

namespace Strongroom.Store.Tests.Anchors;

/// <summary>A store goes back to a copy, and another process continues it. The anchor of hsm-a has three commits that the copy lacks.</summary>
public sealed class ForkTests : IDisposable
{
    private readonly TestCluster _cluster = new();

    public static MatrixTheoryData<int, bool> LengthsAndCompaction => new([0, 2, 3, 4, 30], [false, true]);

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [MemberData(nameof(LengthsAndCompaction))]
    public async Task Fork_is_refused_whichever_side_is_longer_and_the_anchor_stays(int commits, bool isCompacted)
    {
        var lost = await GoBackAsync();
        var theirs = await WriteAsync("hsm-b", commits, isCompacted);

        var own = await Assert.ThrowsAsync<RollbackException>(() => OpenAsync("hsm-a", null, new WitnessedHead("hsm-b", theirs)));
        var told = await Assert.ThrowsAsync<RollbackException>(() => OpenAsync("hsm-b", null, new WitnessedHead("hsm-a", lost)));

        Assert.Equal([new(WitnessedHead.Own, lost)], own.Missing);
        Assert.Equal([new("hsm-a", lost)], told.Missing);
        Assert.Equal((lost, theirs), (AnchorOf("hsm-a"), AnchorOf("hsm-b")));
        await using var serving = await OpenAsync("hsm-b");
        Assert.True(serving.Lacks(new("hsm-a", lost)));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(Lineage.MaxTerms + 1, true)]
    public async Task Lagging_is_not_a_fork(int restarts, bool isCompacted)
    {
        await _cluster.CreateClusterAsync();
        var behind = await WriteAsync("hsm-a", 2);
        for (var restart = 1; restart <= restarts; restart++)
        {
            await WriteAsync("hsm-b", 1, isCompacted && restart == restarts);
        }

        await using var store = await OpenAsync("hsm-a", null, new WitnessedHead("hsm-c", behind));
        Assert.Null(store.Abandoned);
        Assert.False(store.Lacks(new("hsm-c", behind)));
    }

    [Theory]
    [MemberData(nameof(LengthsAndCompaction))]
    public async Task Accepted_history_wins_over_an_absent_witness(int commits, bool isCompacted)
    {
        var lost = new WitnessedHead("hsm-a", await GoBackAsync());
        await WriteAsync("hsm-b", commits, isCompacted);
        var asked = (await Assert.ThrowsAsync<RollbackException>(() => OpenAsync("hsm-b", null, lost))).Acceptable!;
        await using (var accepted = await OpenAsync("hsm-b", asked, lost))
        {
            accepted.SkipPast(asked.Anchor);
            await accepted.PutAsync("decision", "made");
            Assert.False(accepted.Lacks(lost));
        }

        await using var returned = await OpenAsync("hsm-a");
        Assert.Equal(lost.Head, returned.Abandoned);
    }

    [Fact]
    public async Task Checking_the_admins_passwords_does_not_accept_a_longer_fork()
    {
        var lost = await GoBackAsync();
        await WriteAsync("hsm-b", 9);
        var asked = (await Assert.ThrowsAsync<RollbackException>(() => OpenAsync("hsm-a"))).Acceptable;
        await using (var looking = await OpenAsync("hsm-a", asked))
        {
            await looking.CatchUpAsync();
        }

        Assert.Equal(lost, AnchorOf("hsm-a"));
    }

    [Fact]
    public async Task Kept_commits_show_a_fork_to_a_witness_of_an_earlier_release()
    {
        var lost = await GoBackAsync();
        await WriteAsync("hsm-b", 9);
        await Assert.ThrowsAsync<RollbackException>(() => OpenAsync("hsm-b", null, new WitnessedHead("hsm-a", lost with { Term = 0 })));
    }

    [Fact]
    public void Head_begins_with_the_array_that_earlier_releases_read()
    {
        var earlier = new Head(new(1, 5), default, CommitId.Generate(), default, 0);
        var head = earlier with { Lineage = Lineage.Empty.BeginTerm(new(1, 4), earlier.Commit, null) };

        Assert.Equal(earlier.Encode(), new CborReader(head.Encode(), CborConformanceMode.Canonical).ReadEncodedValue().ToArray());
        Assert.Equal(head.Lineage.Bytes, Head.Parse(head.Encode()).Lineage.Bytes);
    }

    private HeadId AnchorOf(string hsm)
    {
        using var anchor = _cluster.OpenAnchor(hsm);
        return anchor.Newest;
    }

    private async Task<SealedStore> OpenAsync(string hsm, Acceptance? accepted = null, params WitnessedHead[] others)
    {
        var store = await SqliteStore.OpenAsync(_cluster.Database, new(), TestCluster.Cancel);
        return await SealedStore.OpenAsync(store, _cluster.Keys, _cluster.OpenAnchor(hsm), new TestRecords(), TestCluster.Cancel, accepted, others);
    }

    // The copy is taken while hsm-a runs, so the lost commits continue its term.
    private async Task<HeadId> GoBackAsync()
    {
        await _cluster.CreateClusterAsync();
        List<IReadOnlyList<StoredRecord>> pages = [];
        await using (var store = await OpenAsync("hsm-a"))
        {
            await store.PutAsync("common", "");
            await store.CopyAsync(page => Task.Run(() => pages.Add(page)), TestCluster.Cancel);
            for (var key = 0; key < 3; key++)
            {
                await store.PutAsync($"lost/{key}", "");
            }
        }

        Array.ForEach(Directory.GetFiles(Path.GetDirectoryName(_cluster.Database)!, "store.db*"), File.Delete);
        SqliteStore.Create(_cluster.Database);
        await using var copy = await SqliteStore.OpenAsync(_cluster.Database, new(), TestCluster.Cancel);
        await StoreCopy.WriteAsync(copy, pages.ToAsyncEnumerable(), TestCluster.Cancel);
        return AnchorOf("hsm-a");
    }

    private async Task<HeadId> WriteAsync(string hsm, int commits, bool compacts = false)
    {
        await using (var store = await OpenAsync(hsm))
        {
            for (var commit = 0; commit < commits; commit++)
            {
                await store.PutAsync("counter", $"{commit}");
            }
        }

        if (compacts)
        {
            await using var raw = await SqliteStore.OpenAsync(_cluster.Database, new(), TestCluster.Cancel);
            await raw.CompactAsync((await raw.ReadAsync(new(""), TestCluster.Cancel)).At, TestCluster.Cancel);
        }

        return AnchorOf(hsm);
    }
}
