using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Backups.TestRestore;

namespace Strongroom.CloudHsmApi.Tests.Backups;

/// <summary>The parts of <c>strongroom backup test</c> that need no HSM.</summary>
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

    public void Dispose() => _world.Dispose();

    private Task<NewestBackup> FindAsync() =>
        FailedBackupTest.RecordAsync(_world.Layout, _world.Cluster.Cluster, _world.Clock, () =>
            NewestBackup.FindAsync(_world.Layout, _world.Cluster, _world.Clock, TestContext.Current.CancellationToken)
        );
}
