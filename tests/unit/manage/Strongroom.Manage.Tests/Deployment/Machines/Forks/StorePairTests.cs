using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Machines.Forks;

namespace Strongroom.Manage.Tests.Deployment.Machines.Forks;

public sealed class StorePairTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("head=5a k=5a", false)]
    [InlineData("head=7a k=6b new=6a", false)]
    [InlineData("head=7a k=5b", true)]
    [InlineData("head=7a k=5a new=4a", true)]
    [InlineData("head=4a", true)]
    public async Task Copy_has_own_commits_unless_the_other_continues_it(string records, bool expected)
    {
        var own = await StoredSide.WriteAsync(_folder["own"], "head=5a k=5a");
        var other = await StoredSide.WriteAsync(_folder["other"], records);

        Assert.Equal(expected, await own.HasCommitsMissingInAsync(other, Cancel));
        Assert.Equal(expected, await new StorePair("", own.Cluster).HasCommitsMissingInAsync(new("", other.Cluster), Cancel));
    }

    [Theory]
    [InlineData("head=3a keys/k=1a", 3)]
    [InlineData("", 0)]
    public async Task Copy_has_the_position_of_both_stores(string kms, ulong sequence)
    {
        var source = await StoredSide.WriteAsync(_folder["source"], "head=5a k=4a", kms);
        var copy = StorePair.InFolder(_folder["copy"]);

        await source.CopyToAsync(copy, Cancel);

        Assert.Equal(new BackupPosition(2, 5, sequence), await copy.ReadPositionAsync(Cancel));
        Assert.Equal(4UL, (await StorePair.ListAsync(copy.Cluster, Cancel))["k"].Sequence);
        Assert.Equal(kms != "", File.Exists(copy.Kms));
    }
}
