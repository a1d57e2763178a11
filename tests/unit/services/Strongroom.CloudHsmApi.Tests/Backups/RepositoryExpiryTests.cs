using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Retention;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.CloudHsmApi.Tests.Backups;

/// <summary>A repository has an old backup and a newer one. The dates of its files stand for the repository's clock.</summary>
public sealed class RepositoryExpiryTests
{
    [Theory]
    [InlineData("", 100, 8, "new")]
    [InlineData("", 100, 6, "old new")]
    [InlineData("", 89, 8, "old new")]
    [InlineData("replaced extra", 2, 2, "new")]
    [InlineData("replaced regular", 2, 2, "old new")]
    [InlineData("deleted extra", 2, 2, "old new")]
    [InlineData("both announced, and given up", 100, 8, "")]
    [InlineData("no notice", 100, 8, "old new")]
    [InlineData("notice withdrawn", 100, 8, "old new")]
    [InlineData("dry run", 100, 8, "old new")]
    [InlineData("this clock is ahead", 100, 6, "old new")]
    [InlineData("both announced", 100, 8, "new")]
    [InlineData("new one overwritten", 100, 8, "old new")]
    [InlineData("new one lacks the KMS", 100, 8, "old new")]
    [InlineData("a thief has left the notice and the new one", 100, 99, "old new")]
    [InlineData("new one arrived much later", 100, 99, "new")]
    [InlineData("new one arrived first", 100, 8, "old new")]
    public async Task Backup_is_deleted_only_if_it_is_announced_old_and_not_the_last(string situation, int backupDays, int noticeDays, string left)
    {
        using var world = new BackupWorld();
        await world.SetRepositoryAsync("store");
        var ids = new Dictionary<string, string>
        {
            ["old"] = world.Make(change: backup => backup with { Position = new(1, 1), IsExtra = situation.EndsWith("extra", StringComparison.Ordinal) }),
            ["new"] = world.Make(situation != "new one lacks the KMS", backup => backup with { Position = new(1, 2) }),
        };
        await world.SettleAsync();
        var notice = situation.StartsWith("replaced", StringComparison.Ordinal) ? ".replaced" : ".deleting";
        foreach (
            var name in situation == "no notice" ? []
            : situation.StartsWith("both", StringComparison.Ordinal) ? ids.Keys
            : (IEnumerable<string>)["old"]
        )
        {
            await File.WriteAllTextAsync(InStore(name, notice), situation == "notice withdrawn" ? "withdrawn" : "", TestContext.Current.CancellationToken);
            File.SetLastWriteTimeUtc(InStore(name, notice), DateTime.UtcNow.AddDays(-noticeDays));
        }

        if (situation == "new one overwritten")
        {
            await File.WriteAllBytesAsync(
                InStore("new", ".backup"),
                new byte[new FileInfo(InStore("new", ".backup")).Length],
                TestContext.Current.CancellationToken
            );
        }

        Assert.All(ids.Keys, name => File.SetLastWriteTimeUtc(InStore(name, ".backup"), DateTime.UtcNow.AddDays(-backupDays)));
        if (situation.StartsWith("new one arrived", StringComparison.Ordinal))
        {
            File.SetLastWriteTimeUtc(InStore("new", ".backup"), DateTime.UtcNow.AddDays(situation.EndsWith("first", StringComparison.Ordinal) ? -200 : -1));
        }

        world.Clock.Advance(TimeSpan.FromDays(36_500));

        var expiry = new RepositoryExpiry(
            new(RegionRecord.CurrentFormat, world.PathOf("store")),
            90,
            ProgressReport.Ignored,
            situation == "this clock is ahead" ? world.Clock : TimeProvider.System
        )
        {
            IncludingLastOf = situation.EndsWith("given up", StringComparison.Ordinal) ? world.Cluster.Cluster : null,
        };
        Assert.Equal(0, await expiry.RunAsync(situation == "dry run", TestContext.Current.CancellationToken));

        Assert.Equal(left, string.Join(' ', ids.Keys.Where(name => Directory.GetFiles(world.PathOf("store"), ids[name] + ".*").Length > 0)));

        string InStore(string name, string ending) => Path.Combine(world.PathOf("store"), ids[name] + ending);
    }
}
