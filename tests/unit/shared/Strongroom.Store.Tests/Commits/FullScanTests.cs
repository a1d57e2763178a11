using System.Text;
using Strongroom.Store.Commits;
using Strongroom.Store.Sqlite;

namespace Strongroom.Store.Tests.Commits;

public sealed class FullScanTests
{
    private static CancellationToken Cancel => TestCluster.Cancel;

    /// <summary>The records fill several pages, have two writers, and don't all fit into the pages' buffers.</summary>
    [Theory]
    [InlineData(0, true)]
    [InlineData(0, false)]
    [InlineData(100_000, true)]
    [InlineData(100_000, false)]
    public async Task Scan_gives_each_record_once_with_one_core_or_all(ulong minForAllCores, bool needsContent)
    {
        using var cluster = new TestCluster();
        await cluster.CreateClusterAsync();
        var written = Enumerable.Range(0, 800).ToDictionary(n => $"r/{n * 7 % 800:000}", n => $"{n}".PadRight(n * 6));
        foreach (var half in written.Chunk(400))
        {
            await using var writer = await cluster.OpenAsync(new TestRecords());
            foreach (var some in half.Chunk(100))
            {
                Change[] changes = [.. some.Select(one => Change.Put(one.Key, Encoding.UTF8.GetBytes(one.Value)))];
                await writer.Committer.CommitAsync(_ => Proposal.Write(true, changes), Cancel);
            }
        }

        await using var store = await SqliteStore.OpenAsync(cluster.Database, new(), Cancel);
        using var vault = new RecordVault(cluster.Keys);
        var scan = new FullScan(store, vault, new Consumer(needsContent)) { MinRecordsForAllCores = minForAllCores };
        var given = new List<RecordChange>();
        await scan.RunAsync(new RecordIndex(), (changes, _) => given.AddRange(changes), Cancel);

        Assert.Equal(written, given.ToDictionary(change => change.Path, change => (string)change.Prepared!));
        foreach (var change in given)
        {
            Assert.Equal(needsContent ? written[change.Path] : "", Encoding.UTF8.GetString(change.Content!.Value.Span));
        }
    }

    private sealed record Consumer(bool NeedsContent) : IRecordConsumer
    {
        public object? Prepare(string path, ReadOnlyMemory<byte> content) => Encoding.UTF8.GetString(content.Span);

        public void Apply(IReadOnlyList<RecordChange> changes, Strongroom.Store.Heads.HeadPosition position) { }
    }
}
