using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Trail.Archiving;

namespace Strongroom.CloudHsmApi.Tests.Backups;

/// <summary>The choice among three backups. The oldest has the latest date, and the two others differ only in the KMS's sequence.</summary>
public sealed class RepositoryRestoreTests : IProgress<ProgressReport>
{
    private string _reported = "";

    [Theory]
    [InlineData("", "newest", null)]
    [InlineData("cut", "middle", "its size has changed")]
    [InlineData("overwritten", "middle", "its content has changed")]
    [InlineData("missing", "middle", "its file is missing")]
    [InlineData("without a card", "middle", "it has no card")]
    [InlineData("with a damaged card", "middle", "its card can't be read")]
    [InlineData("refused by the HSM", "middle", "older than its card says")]
    [InlineData("without the KMS", "middle", "it lacks the KMS")]
    [InlineData("with an endless card", "middle", "more than")]
    [InlineData("stored before the others", "newest", null)]
    [InlineData("not chosen", "oldest", null)]
    public async Task Newest_whole_backup_is_restored_and_the_skipped_one_is_named(string newest, string expected, string? cause)
    {
        using var lost = new BackupWorld { RootOfTrust = "file" };
        await lost.SetRepositoryAsync("store");
        var ids = new Dictionary<string, string>
        {
            ["oldest"] = lost.Make(change: backup => backup with { Position = new(1, 90, 90), Created = backup.Created.AddDays(300) }),
            ["newest"] = lost.Make(newest != "without the KMS", backup => backup with { Position = new(2, 5, 8) }),
            ["middle"] = lost.Make(change: backup => backup with { Position = new(2, 5, 7), Created = backup.Created.AddDays(1) }),
        };
        await lost.SettleAsync();
        Damage(Path.Combine(lost.PathOf("store"), ids["newest"]), newest);
        var (empty, restored) = (new Layout(lost.PathOf("empty")), new List<string>());
        var restore = new RepositoryRestore(
            empty,
            new(RegionRecord.CurrentFormat, lost.PathOf("store")),
            lost.PathOf("region.key"),
            new(null, null, false, false, false),
            this,
            lost.Clock
        )
        {
            Backup = newest == "not chosen" ? ids["oldest"] : null,
        };

        await restore.RunAsync(
            (path, _, options) =>
            {
                Assert.Equal("root key", File.ReadAllText(options.RootKey!));
                restored.Add(
                    newest == "refused by the HSM" && options.AtLeast!.KmsSequence == 8
                        ? throw new UnusableBackupException("it is older than its card says")
                        : Path.GetFileNameWithoutExtension(path)
                );
                return Task.FromResult<IReadOnlyList<RefusalException>>([]);
            },
            TestContext.Current.CancellationToken
        );

        Assert.Equal([ids[expected]], restored);
        Assert.Equal(newest == "stored before the others", restore.IsDoubtful);
        Assert.Equal(cause is not null, _reported.Contains($"Skipped {ids["newest"]}", StringComparison.Ordinal));
        Assert.Contains(cause ?? "You need the region key", _reported, StringComparison.Ordinal);
        Assert.Equal(
            newest == "refused by the HSM" ? ["skipped"] : [],
            Directory.GetFiles(empty.Root, "*", SearchOption.AllDirectories).Select(Path.GetFileName)
        );
    }

    // The first backup is at epoch 2, sequence 11, and sequence 5 of the KMS.
    [Theory]
    [InlineData(2ul, 10ul, 7ul, 1, true, true)]
    [InlineData(2ul, 10ul, 7ul, -1, true, true)] // a clock is behind
    [InlineData(2ul, 10ul, 7ul, -600, false, true)] // of an earlier KMS
    [InlineData(2ul, 10ul, 5ul, 1, false, false)]
    [InlineData(1ul, 99ul, 99ul, 1, false, false)]
    [InlineData(2ul, 12ul, 5ul, -600, true, false)]
    public async Task Newer_KMS_decides_when_backups_overlap(ulong epoch, ulong sequence, ulong ofKms, int minutesLater, bool isChosen, bool warns)
    {
        using var lost = new BackupWorld();
        await lost.SetRepositoryAsync("store");
        var first = lost.Make(change: backup => backup with { Position = new(2, 11, 5) });
        var second = lost.Make(change: backup =>
            backup with
            {
                Position = new(epoch, sequence, ofKms),
                Hsm = "hsm-bbbbbbbbbbb",
                Created = backup.Created.AddMinutes(minutesLater),
            }
        );
        await lost.SettleAsync();

        var repository = new RegionRecord(RegionRecord.CurrentFormat, lost.PathOf("store"));
        await new RepositoryRestore(lost.Layout, repository, null, new(null, null, false, false, false), this, lost.Clock).RunAsync(
            null,
            TestContext.Current.CancellationToken
        );

        Assert.Contains($"from {(isChosen ? second : first)} into", _reported, StringComparison.Ordinal);
        Assert.Equal(warns, _reported.Contains("has commits that", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Failed_restore_leaves_no_root_key()
    {
        using var lost = new BackupWorld { RootOfTrust = "file" };
        await lost.SetRepositoryAsync("store");
        lost.Make();
        await lost.SettleAsync();
        var (empty, repository) = (new Layout(lost.PathOf("empty")), new RegionRecord(RegionRecord.CurrentFormat, lost.PathOf("store")));
        var restore = new RepositoryRestore(empty, repository, lost.PathOf("region.key"), new(null, null, false, false, false), this, lost.Clock);

        await Assert.ThrowsAsync<TimeoutException>(() => restore.RunAsync((_, _, _) => throw new TimeoutException(), TestContext.Current.CancellationToken));

        Assert.Empty(Directory.GetFileSystemEntries(empty.Root));
    }

    // Each digit is a key: those of the stored backups in their order, of the logs, of the restored settings, and of the command.
    [Theory]
    [InlineData("1", '1', '1', null, '1', false)]
    [InlineData("1", '1', '1', '1', '1', false)]
    [InlineData("1", '1', '1', '2', '1', false)]
    [InlineData("1", '2', '1', '2', '2', false)]
    [InlineData("1", '2', '2', '1', '2', false)]
    [InlineData("12", '2', '1', '2', '2', false)]
    [InlineData("12", '1', '1', '2', '2', false)]
    [InlineData("12", '1', '2', '1', '2', false)]
    [InlineData("121", '1', '2', '1', '1', false)]
    [InlineData("2", '2', '1', '2', '2', false)]
    [InlineData("2", '2', '1', null, '1', true)]
    [InlineData("12", '2', '1', '1', '1', true)]
    [InlineData("123", '3', '1', '2', '1', true)]
    [InlineData("12", '2', '1', '2', '1', false, true)]
    public async Task Restore_uses_the_present_region_key_or_fails(
        string backups,
        char logs,
        char restored,
        char? given,
        char used,
        bool fails,
        bool isTrial = false
    )
    {
        using var world = new BackupWorld();
        var cancel = TestContext.Current.CancellationToken;
        var (repository, regions) = (new RegionRecord(RegionRecord.CurrentFormat, world.Folder("store")), new RegionFiles(world.Layout));
        foreach (var key in backups)
        {
            regions.Replace(BackupWorld.Region, repository, new(key, 64), hasLogs: true);
            world.Make();
            await world.SettleAsync();
        }

        var stored = new LogRepository(repository, Convert.FromHexString(new string(logs, 64)), world.Cluster.Cluster);
        await stored.AddFolderAsync(["hsm-a"], isListed: false, cancel);
        await stored.PutAsync("hsm-a", new("00000001.log.gz", 0, 1, 1), [0], cancel);
        regions.Replace(BackupWorld.Region, repository, new(restored, 64), hasLogs: true);

        for (var run = 0; run < 2; run++)
        {
            var parts = new RestoredParts(world.Layout, world.Cluster, this, world.Clock);
            await parts.InstallRepositoriesAsync(!isTrial, cancel, (repository, given is { } digit ? new string(digit, 64) : null));

            Assert.Equal(new string(used, 64), regions.ReadKeyText(BackupWorld.Region));
            Assert.Equal(fails, parts.Missing is not []);
            Assert.Equal(used != restored, regions.ListUncopied(BackupWorld.Region).Any());
        }
    }

    [Theory]
    [InlineData("given", false, "given")]
    [InlineData("given", true, "restored")]
    [InlineData("restored", false, "restored")]
    [InlineData("forged", false, "restored")]
    public async Task Restore_uses_the_given_repository_when_it_has_replaced_that_of_the_backup(string named, bool isChosenHere, string used)
    {
        using var world = new BackupWorld();
        var regions = new RegionFiles(world.Layout);
        await world.SetRepositoryAsync("given");
        var given = regions.Read(BackupWorld.Region)!;
        world.Make(change: backup => backup with { NamedStore = world.PathOf(named) });
        await world.SettleAsync();
        await world.SetRepositoryAsync("restored");

        await new RestoredRepository(world.Layout, world.Cluster, this).ChooseRepositoryAsync(given, null, isChosenHere, TestContext.Current.CancellationToken);

        Assert.Equal(world.PathOf(used), regions.Read(BackupWorld.Region)!.Store);
    }

    void IProgress<ProgressReport>.Report(ProgressReport value) => _reported += value.Text;

    private static void Damage(string stem, string how)
    {
        var file = stem + (how.EndsWith("card", StringComparison.Ordinal) ? ".json" : ".backup");
        if (how is "missing" or "without a card")
        {
            File.Delete(file);
        }
        else if (how == "stored before the others")
        {
            File.SetLastWriteTimeUtc(file, DateTime.UtcNow.AddDays(-30));
        }
        else if (how == "with an endless card")
        {
            File.WriteAllBytes(file, new byte[1 << 20]);
        }
        else if (how is "cut" or "overwritten" or "with a damaged card")
        {
            File.WriteAllBytes(file, new byte[how == "cut" ? 1 : new FileInfo(file).Length]);
        }
    }
}
