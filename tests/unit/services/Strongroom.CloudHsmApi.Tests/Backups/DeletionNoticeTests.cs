using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Backups.Retention;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Health.Findings;

namespace Strongroom.CloudHsmApi.Tests.Backups;

/// <summary>Two machines share a bucket. The owner has made an old backup and a new one.</summary>
public sealed class DeletionNoticeTests : IAsyncLifetime
{
    private const double Day = 24 * 60;

    private readonly BackupWorld _owner = new();
    private readonly BackupWorld _other = new();
    private readonly TestBucket _bucket = new();
    private ScriptedServer _server = null!;
    private string _old = "",
        _new = "";

    private bool IsStored => _bucket.Objects.ContainsKey($"p/{_old}.backup");

    public async ValueTask InitializeAsync()
    {
        _server = await ScriptedServer.StartAsync(_bucket.AnswerAsync);
        await _owner.SetRepositoryAsync(_owner.InS3(_server.Url));
        await _other.SetRepositoryAsync(_other.InS3(_server.Url));
        (_old, _new) = (_owner.Make(), _owner.Make());
        await SettleAsync(1);
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _owner.Dispose();
        _other.Dispose();
    }

    [Theory]
    [InlineData("owner", null, "")]
    [InlineData("other", null, "")]
    [InlineData("owner", "other", "")]
    [InlineData("other", "owner", "")]
    [InlineData("other", "other", "")]
    [InlineData("owner", "other", "can't delete")]
    [InlineData("other", "owner", "can't delete")]
    public async Task Every_machine_shows_a_scheduled_deletion_and_can_cancel_it_until_the_end(string scheduler, string? canceller, string fault)
    {
        _bucket.Fault = fault;
        Change(scheduler, BackupState.PendingDeletion);
        await SettleAsync(1);
        Assert.All([_owner, _other], world => Assert.Equal(BackupState.PendingDeletion, world.Find(_old)!.State));
        Assert.Equal(BackupProblemKind.Scheduled, Assert.Single(_owner.Status.Problems).Kind);

        await SettleAsync(6.9 * Day);
        Assert.True(IsStored);
        if (canceller is not null)
        {
            Change(canceller, BackupState.Ready);
            await Machine(canceller).SettleAsync();
        }

        await SettleAsync(Day);
        Assert.Equal(canceller is not null, IsStored);
        Assert.All([_owner, _other], world => Assert.Equal(canceller is null ? null : BackupState.Ready, world.Find(_old)?.State));
    }

    [Fact]
    public async Task Expired_backup_stays_if_its_replacement_is_damaged_meanwhile()
    {
        await SettleAsync(91 * Day);
        Assert.Equal(BackupState.PendingDeletion, _other.Find(_old)!.State);

        _bucket.Objects[$"p/{_new}.backup"][^1] ^= 1;
        await SettleAsync(8 * Day);

        Assert.True(IsStored);
    }

    [Fact]
    public async Task Doctor_names_a_backup_that_the_machine_may_not_delete_until_it_is_gone()
    {
        _bucket.Fault = "can't delete";
        await SettleAsync(91 * Day);
        await SettleAsync(8 * Day);
        Assert.Contains("backup prune", Assert.Single(Overdue()).Remedy, StringComparison.Ordinal);
        Assert.Null(_owner.Records.Current.StoreFaults);

        Assert.Equal(3, _bucket.Objects.Keys.Where(key => key.Contains(_old, StringComparison.Ordinal)).Count(key => _bucket.Objects.TryRemove(key, out _)));
        await SettleAsync(1);

        Assert.Empty(Overdue());
        Assert.Null(_owner.Find(_old));

        IEnumerable<Finding> Overdue() =>
            UnexpiringBackups.Find(_owner.Layout, _owner.Clock.Now).Where(finding => finding.Text.Contains(_old, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Deletion_that_the_store_has_refused_can_still_be_cancelled()
    {
        _bucket.Fault = "can't delete";
        await SettleAsync(91 * Day);
        await SettleAsync(8 * Day);
        Assert.True(_owner.Find(_old)!.IsDeleted);

        Change("other", BackupState.Ready);
        await SettleAsync(1);
        await SettleAsync(1);

        Assert.All([_owner, _other], world => Assert.Equal((BackupState.Ready, false), (world.Find(_old)!.State, world.Find(_old)!.IsDeleted)));
        Assert.NotEmpty(_bucket.Objects[$"p/{_old}.deleting"]);
    }

    [Theory]
    [InlineData("xx-central-1")]
    [InlineData("aa-west-1")]
    public async Task Backup_of_the_same_cluster_keeps_its_region_whichever_region_has_the_store(string repository)
    {
        await _other.SetRepositoryAsync(_other.InS3(_server.Url), repository);
        var backup = _owner.Make(change: entry => entry with { Content = _other.Cluster.Cluster });
        var large = _owner.Make(change: entry => entry with { KmsFault = new string('x', 100_000) });

        await SettleAsync(1);

        Assert.Equal((BackupWorld.Region, null), (_other.Find(backup)!.Region, _other.Find(large)));
    }

    private BackupWorld Machine(string name) => name == "owner" ? _owner : _other;

    private void Change(string name, BackupState state) =>
        Machine(name)
            .Records.ChangeBackup(_old, entry =>
                entry with
                {
                    State = state,
                    Deletion = state == BackupState.Ready ? null : Machine(name).Clock.Now + DeletionNotices.Period,
                    DeletionCause = DeletionCause.Asked,
                }
            );

    // In the second round, each machine sees what the other has done.
    private async Task SettleAsync(double minutes)
    {
        foreach (var pause in (double[])[minutes, 1])
        {
            await _owner.SettleAsync(pause);
            await _other.SettleAsync(pause);
        }
    }
}
