using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Backups.TestRestore;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.CloudHsmApi.Tests.Backups;

/// <summary>The parts of <c>strongroom backup verify</c> that need no HSM.</summary>
public sealed class BackupTestTests : IDisposable
{
    private readonly BackupWorld _world = new();

    private FailedBackupTest[] Failed => [.. FailedBackupTest.ReadAll(_world.Layout, _world.Cluster.Cluster)];

    [Fact]
    public async Task Test_fails_and_is_recorded_while_the_servers_have_not_listed_a_backup()
    {
        _world.Make();
        await _world.SettleAsync();
        var (newest, began) = (_world.Put(), _world.Clock.Now);

        var finding = FindAsync();
        Assert.Contains("interrupted", Assert.Single(Failed).Cause, StringComparison.Ordinal);
        _world.Clock.Advance(TimeSpan.FromMinutes(1));
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => finding);
        Assert.Contains(newest, refusal.Message, StringComparison.Ordinal);

        await _world.SettleAsync();
        Assert.Equal(newest, (await FindAsync()).Entry.Backup);
        Assert.Equal(new(began, refusal.Message), Assert.Single(Failed));
    }

    [Fact]
    public void Folder_is_left_behind_only_when_no_test_runs()
    {
        Assert.False(TrialHsm.IsLeftBehind(_world.Layout));
        Directory.CreateDirectory(_world.Layout.BackupTest.Root);
        Assert.True(TrialHsm.IsLeftBehind(_world.Layout));

        using var running = Files.FileLock.Take(_world.Layout.BackupTest.Root + ".lock");
        Assert.False(TrialHsm.IsLeftBehind(_world.Layout));
    }

    [Theory]
    [InlineData(5ul, 6ul, true, true)]
    [InlineData(5ul, 4ul, true, false)]
    [InlineData(5ul, 6ul, false, false)]
    [InlineData(null, 6ul, true, true)]
    public async Task Test_takes_the_backup_that_a_restore_chooses(ulong? ownSequence, ulong otherSequence, bool otherHasKms, bool isOtherChosen)
    {
        var cancel = TestContext.Current.CancellationToken;
        _world.RootOfTrust = "file";
        await _world.SetRepositoryAsync("store");
        var own = ownSequence is { } sequence ? _world.Make(change: backup => backup with { Position = new(1, sequence) }) : null;
        var other = _world.Make(otherHasKms, backup => backup with { Position = new(1, otherSequence) });
        await _world.SettleAsync();

        // Only the repository knows this backup now, as if another machine had just stored it.
        _world.Records.Change(record => record.WithoutBackup(other));
        var tested = await FindAsync();
        var (file, rootKey) = await tested.FetchAsync(_world.Folder("test"), cancel);

        string? restored = null;
        var restore = new RepositoryRestore(
            new(_world.Folder("new")),
            tested.Store!,
            _world.PathOf("region.key"),
            RestoreOptions.ForTrial(null),
            ProgressReport.Ignored,
            _world.Clock
        );
        await restore.RunAsync(
            (path, _, _) =>
            {
                restored = path;
                return Task.FromResult<IReadOnlyList<RefusalException>>([]);
            },
            cancel
        );
        Assert.Equal(isOtherChosen ? other : own, tested.Entry.Backup);
        Assert.Equal(Path.GetFileName(restored), Path.GetFileName(file));
        Assert.Equal("root key", await File.ReadAllTextAsync(rootKey!, cancel));
        Assert.False(tested.HasOtherHash);
    }

    [Fact]
    public async Task Test_does_not_take_an_older_backup_when_the_repository_has_lost_the_newest()
    {
        await _world.SetRepositoryAsync("store");
        _world.Make(change: backup => backup with { Position = new(1, 5) });
        var newest = _world.Make(change: backup => backup with { Position = new(1, 6) });
        await _world.SettleAsync();
        File.Delete(_world.PathOf($"store/{newest}.backup"));

        Assert.Equal(newest, (await FindAsync()).Entry.Backup);
    }

    public void Dispose() => _world.Dispose();

    private Task<NewestBackup> FindAsync() =>
        FailedBackupTest.RecordAsync(_world.Layout, _world.Cluster.Cluster, _world.Clock, () =>
            NewestBackup.FindAsync(_world.Layout, _world.Cluster, _world.Clock, TestContext.Current.CancellationToken)
        );
}
