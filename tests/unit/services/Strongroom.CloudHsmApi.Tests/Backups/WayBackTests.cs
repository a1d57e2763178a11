using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Endpoint.Certifying;

namespace Strongroom.CloudHsmApi.Tests.Backups;

/// <summary>The newest complete backup stays and is found, and a restore brings back all its parts or says which are missing.</summary>
public sealed class WayBackTests : IDisposable
{
    private const double Day = 24 * 60;

    private readonly BackupWorld _world = new();

    public void Dispose() => _world.Dispose();

    // The automatic backup is at epoch 2, sequence 20, and a day old. An epoch of 0 stands for a file whose position is not known.
    [Theory]
    [InlineData(2UL, 21UL, 0, true)]
    [InlineData(3UL, 1UL, 0, true)]
    [InlineData(2UL, 21UL, 5, true)]
    [InlineData(2UL, 19UL, 0, false)]
    [InlineData(1UL, 99UL, -5, false)]
    [InlineData(2UL, 20UL, 0, true)]
    [InlineData(2UL, 20UL, 5, false)]
    [InlineData(0UL, 0UL, 0, true)]
    [InlineData(0UL, 0UL, 5, false)]
    [InlineData(9UL, 99UL, 50, false)] // of a deleted cluster with the same id
    public async Task Copied_backup_is_the_newest_only_when_the_history_says_so(ulong epoch, ulong sequence, int daysOld, bool isNewest)
    {
        await _world.SettleAsync(10 * Day);
        var automatic = _world.Make(change: backup => backup with { Position = new(2, 20) });
        await _world.SettleAsync(Day);
        var copied = _world.Put(daysOld: daysOld, position: epoch == 0 ? null : new BackupPosition(epoch, sequence));
        await _world.SettleAsync();

        var record = _world.Records.Current;
        Assert.Equal(isNewest ? copied : automatic, record.BackupToRestore(record.Clusters[0])?.Backup);
        await _world.SettleAsync(100 * Day);
        Assert.Equal([isNewest ? copied : automatic], Ready());
    }

    [Theory]
    [InlineData("complete", false)]
    [InlineData("without the KMS", true)]
    [InlineData("of an earlier release", true)]
    [InlineData("not in the store yet", true)]
    [InlineData("lost from the store", true)]
    [InlineData("cut in the store", true)]
    [InlineData("overwritten in the store", true)]
    [InlineData("deleted", true)]
    public async Task Complete_backup_expires_only_when_a_newer_one_is_complete_and_stored(string newer, bool stays)
    {
        _world.CreateKms();
        await _world.SetRepositoryAsync("store");
        var complete = _world.Make();
        await _world.SettleAsync();
        if (newer == "not in the store yet")
        {
            Directory.Move(_world.PathOf("store"), _world.PathOf("unmounted"));
        }

        var second = _world.Make(newer != "without the KMS", backup => newer switch
            {
                "of an earlier release" => backup with { HasKms = null },
                "deleted" => backup with { State = BackupState.PendingDeletion },
                _ => backup,
            });
        await _world.SettleAsync();
        if (newer == "lost from the store")
        {
            File.Delete(Path.Combine(_world.PathOf("store"), second + ".backup"));
            await _world.SettleAsync();
        }

        if (newer is "cut in the store" or "overwritten in the store")
        {
            var file = Path.Combine(_world.PathOf("store"), second + ".backup");
            await File.WriteAllBytesAsync(file, new byte[newer == "cut in the store" ? 1 : new FileInfo(file).Length], TestContext.Current.CancellationToken);
        }

        await _world.SettleAsync(100 * Day);
        Assert.Equal(stays, Ready().Contains(complete));
    }

    [Theory]
    [InlineData("another folder")]
    [InlineData("a link to the first")]
    [InlineData("the first, renamed")]
    [InlineData("another folder, while the first is away")]
    public async Task Backups_follow_their_region_to_a_second_store(string second)
    {
        await _world.SetRepositoryAsync("first");
        var backup = _world.Make();
        await _world.SettleAsync();
        await File.WriteAllTextAsync(_world.PathOf("first/of-another-deployment"), "", TestContext.Current.CancellationToken);
        switch (second)
        {
            case "a link to the first":
                Directory.CreateSymbolicLink(_world.PathOf("second"), _world.PathOf("first"));
                break;
            case "the first, renamed":
                Directory.Move(_world.PathOf("first"), _world.PathOf("second"));
                break;
            case "another folder, while the first is away":
                Directory.Move(_world.PathOf("first"), _world.PathOf("away"));
                var refusal = await Assert.ThrowsAsync<RefusalException>(() => _world.SetRepositoryAsync("second"));
                Assert.Contains(_world.PathOf("first"), refusal.Message, StringComparison.Ordinal);
                await _world.SettleAsync();
                Assert.True(_world.Status.IsFailing);
                Directory.Move(_world.PathOf("away"), _world.PathOf("first"));
                await _world.SettleAsync();
                Assert.Empty(_world.Status.Problems);
                break;
        }

        await _world.SetRepositoryAsync("second");
        await _world.SettleAsync(0);

        Assert.Equal([$"{backup}.backup", $"{backup}.json"], Names("second").Except(["of-another-deployment"]));
        Assert.Empty(_world.Status.Problems);
        if (second.StartsWith("another folder", StringComparison.Ordinal))
        {
            Assert.Equal([$"{backup}.backup", $"{backup}.json", "of-another-deployment"], Names("first"));
        }
    }

    // The HSM has restored a backup with a KMS and a store. The end-to-end tests cover the deployments that have room for the KMS.
    [Theory]
    [InlineData("an endpoint", "--replace-endpoint")]
    [InlineData("another KMS", "another --dir")]
    public async Task Restore_fails_and_names_the_next_step_when_the_KMS_has_no_room(string present, string step)
    {
        var kms = new KmsInBackups(_world.Layout);
        Assert.True(kms.TryReserve(_world.Cluster));
        _world.CreateKms(kms.WaitingFolder);
        Directory.CreateDirectory(Path.Combine(kms.WaitingFolder, "endpoint"));
        new EndpointSetup(_world.Layout, TimeProvider.System).CreateIfMissing();
        if (present == "another KMS")
        {
            _world.CreateKms(cluster: ClusterId.New().Value);
        }

        var parts = new RestoredParts(_world.Layout, _world.Cluster, ProgressReport.Ignored, TimeProvider.System);
        await parts.InstallKmsAsync(null, replacesEndpoint: present == "another KMS", TestContext.Current.CancellationToken);

        Assert.Single(parts.Missing);
        Assert.True(new EndpointFiles(_world.Layout).Exist);
        Assert.Equal(BackupProblemKind.KmsNotRestored, Assert.Single(_world.Status.Problems).Kind);
        Assert.Contains(
            step,
            Assert.Single(BackupFindings.Of(_world.Layout.Root, [_world.Status]), finding => finding.IsFault).Remedy,
            StringComparison.Ordinal
        );
        Assert.False(kms.TryReserve(_world.Cluster with { Cluster = ClusterId.New().Value }));
    }

    [Theory]
    [InlineData("mounted", "store", 0)]
    [InlineData("not mounted", "store", 1)]
    [InlineData("a trial", null, 0)]
    [InlineData("a store of its own", "own", 0)]
    public async Task Restore_brings_back_the_store_and_fails_when_it_is_unusable(string here, string? store, int exitCode)
    {
        using var lost = new BackupWorld();
        await lost.SetRepositoryAsync(new RegionRecord(RegionRecord.CurrentFormat, _world.Folder("store")));
        foreach (var file in new RepositoriesInBackups(lost.Layout, lost.Cluster).ListFilesForBackup())
        {
            var restored = Path.Combine(new RepositoriesInBackups(_world.Layout, _world.Cluster).RestoreFolder, file.Name);
            Directory.CreateDirectory(Path.GetDirectoryName(restored)!);
            File.Copy(file.Path, restored);
        }

        await (here == "a store of its own" ? _world.SetRepositoryAsync("own") : Task.CompletedTask);
        if (here == "not mounted")
        {
            Directory.Delete(_world.PathOf("store"));
        }

        var parts = new RestoredParts(_world.Layout, _world.Cluster, ProgressReport.Ignored, TimeProvider.System);
        await parts.InstallRepositoriesAsync(takesRepositories: here != "a trial", TestContext.Current.CancellationToken);
        _world.Make();
        await _world.SettleAsync();

        Assert.Equal((exitCode, store, exitCode == 1), (parts.Missing.Count, Path.GetFileName(_world.Status.Store), _world.Status.IsFailing));
    }

    [Fact]
    public async Task Backup_is_made_again_when_a_KMS_is_created_and_once_when_it_failed()
    {
        using var world = new ApiWorld();
        await world.ActiveClusterAsync();
        (world.Fleet.IsKmsCreated, world.Fleet.KmsFault) = (true, "damaged");
        for (var hour = 0; hour < 5; hour++)
        {
            await world.SettleAsync();
            world.Clock.Advance(TimeSpan.FromHours(1));
        }

        Assert.Equal(3, world.Fleet.Files.Count);
    }

    [Theory]
    [InlineData(null, true, 0)]
    [InlineData("xx-central-1", false, 0)]
    [InlineData("xx-central-1", true, 6)]
    public async Task Changes_cause_a_backup_within_15_minutes_and_the_extra_backups_stay_bounded(string? store, bool hasChanges, int extras)
    {
        using var world = new ApiWorld();
        await world.ActiveClusterAsync();
        await world.SettleAsync();
        (world.Fleet.Store, world.Fleet.HasChanges) = (store, hasChanges);
        var regular = world.Fleet.Files.ToArray();
        for (var quarter = 0; quarter < 12; quarter++)
        {
            var before = world.Fleet.Files.ToArray();
            world.Clock.Advance(TimeSpan.FromMinutes(15));
            await world.SettleAsync();
            Assert.Equal(Math.Sign(extras), world.Fleet.Files.Except(before).Count());
        }

        Assert.Equal(extras, world.Fleet.Files.Except(regular).Count());
        Assert.Subset(world.Fleet.Files, regular.ToHashSet());
    }

    [Theory]
    [InlineData(0ul, 0ul, false)]
    [InlineData(0ul, 1ul, true)]
    [InlineData(1ul, 1ul, false)]
    [InlineData(1ul, 0ul, false)]
    public async Task Backup_with_unusable_keys_is_reported_and_replaces_no_better_one(ulong before, ulong after, bool isKept)
    {
        var older = _world.Make(change: backup => backup with { Position = new(1, 1, 1) { UnusableKeys = before } });
        await _world.SettleAsync(100 * Day);
        _world.Put(position: new(1, 2, 2) { UnusableKeys = after });
        await _world.SettleAsync();

        Assert.Equal(isKept, Ready().Contains(older));
        Assert.Equal(after > 0, _world.Status.Problems.Any(problem => problem is { Kind: BackupProblemKind.UnusableKeys, IsFault: true }));
    }

    private string[] Ready() => [.. _world.Records.Current.Backups.Where(backup => backup.State == BackupState.Ready).Select(backup => backup.Backup)];

    private string[] Names(string store) => [.. Directory.GetFiles(_world.PathOf(store)).Select(file => Path.GetFileName(file)).Order(StringComparer.Ordinal)];
}
