using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Uploads;

public sealed class DeletionNoticesTests : IDisposable
{
    private static readonly BackupEntry Announced = Entry('a') with { State = BackupState.PendingDeletion, IsAnnounced = true, Deletion = Now };

    private readonly BackupSite _site = new();

    public void Dispose() => _site.Dispose();

    [Theory]
    [InlineData(false, false, false, false)]
    [InlineData(true, false, false, true)]
    [InlineData(true, false, true, true)]
    [InlineData(false, true, true, false)]
    [InlineData(false, false, true, true)]
    [InlineData(true, true, false, false)]
    [InlineData(true, true, true, true)]
    public async Task State_and_notice_follow_the_side_that_has_changed(bool isPending, bool wasAnnounced, bool hasNotice, bool expected)
    {
        var ready = Entry('a') with { IsAnnounced = wasAnnounced };
        _site.List(_site.Put(isPending ? ready with { State = BackupState.PendingDeletion, Deletion = Now.AddDays(7) } : ready));
        if (hasNotice)
        {
            _site.Announce('a');
        }

        var known = await UpdateAsync();

        Assert.Equal((expected, expected, expected), (known.State == BackupState.PendingDeletion, known.IsAnnounced, _site.Has('a', ".deleting")));
        Assert.Equal(expected ? Now.AddDays(7) : (DateTimeOffset?)null, known.Deletion);
        Assert.Equal(isPending && !expected, known.Restored == Now);
        Assert.Equal(!isPending && expected, known.DeletionCause == DeletionCause.Announced);
    }

    [Theory]
    [InlineData(60, 60)]
    [InlineData(61, 0)]
    public async Task Late_notice_gets_its_full_period(int minutesLate, int minutesShort)
    {
        _site.List(_site.Put(Announced with { IsAnnounced = false, Deletion = Now.AddDays(7).AddMinutes(-minutesLate) }));

        Assert.Equal(Now.AddDays(7).AddMinutes(-minutesShort), (await UpdateAsync()).Deletion);
    }

    [Fact]
    public async Task Announced_backup_counts_as_deleted_only_when_the_repository_has_other_files()
    {
        _site.List(Announced);
        Assert.Equal(Announced, await UpdateAsync());

        _site.Put(Entry('b'));
        Assert.True((await UpdateAsync()).IsDeleted);
    }

    [Theory]
    [InlineData(true, false, true, false)]
    [InlineData(false, false, true, true)]
    [InlineData(true, true, true, true)]
    [InlineData(true, false, false, true)]
    public async Task Refused_deletion_is_cancelled_only_when_the_backup_is_whole_and_has_no_notice(
        bool isRefused,
        bool hasNotice,
        bool isWhole,
        bool isDeleted
    )
    {
        _site.List(_site.Put(Announced) with { IsDeleted = true, Refused = isRefused ? Now : null });
        _site.Announce(hasNotice ? 'a' : 'z');
        File.Delete(_site.PathOf(isWhole ? 'z' : 'a', ".json"));

        var known = await UpdateAsync();

        Assert.Equal((isDeleted, isDeleted), (known.IsDeleted, known.State == BackupState.PendingDeletion));
        Assert.Equal(isRefused && isDeleted, known.Refused is not null);
    }

    [Fact]
    public async Task Entry_that_has_changed_since_the_listing_is_not_overwritten()
    {
        var snapshot = _site.Put(Announced);
        var refused = snapshot with { IsDeleted = true, Refused = Now };
        (BackupEntry Snapshot, BackupEntry Current)[] cases =
        [
            (snapshot, snapshot with { IsDeleted = true }),
            (snapshot, snapshot with { IsAnnounced = false }),
            (snapshot, snapshot with { State = BackupState.Ready }),
            (refused, refused with { Refused = null }),
        ];
        using var repository = BackupRepositories.Open(_site.Settings);
        var files = await repository.ListByNameAsync(Cancel);

        foreach (var (listed, current) in cases)
        {
            _site.List(current);
            await DeletionNotices.UpdateAsync(_site.Api, repository, files, listed, Now, Cancel);
            Assert.Equal(current, _site.Known('a'));
        }
    }

    [Fact]
    public async Task Unannounced_or_unfinished_backup_is_not_taken_for_deleted()
    {
        _site.Put(Entry('b'));
        BackupEntry[] backups = [Entry('a'), Entry('a') with { State = BackupState.Creating, IsAnnounced = true }];

        foreach (var backup in backups)
        {
            _site.List(backup);
            Assert.Equal(backup, await UpdateAsync());
        }
    }

    [Fact]
    public async Task Refused_deletion_of_a_replaced_backup_is_not_cancelled()
    {
        _site.List(_site.Put(Entry('a') with { IsExtra = true }) with { IsDeleted = true, Refused = Now });

        Assert.True((await UpdateAsync()).IsDeleted);
    }

    [Fact]
    public async Task Notice_of_another_machine_keeps_its_date()
    {
        _site.List(_site.Put(Announced with { IsAnnounced = false }));
        _site.Announce('a', daysAgo: 3);

        await UpdateAsync();

        Assert.Equal(Now.AddDays(-3).UtcDateTime, File.GetLastWriteTimeUtc(_site.PathOf('a', Notices.Deleting)));
    }

    private async Task<BackupEntry> UpdateAsync()
    {
        await new LocalBackupFiles(_site.Layout).UpdateNoticeAsync(IdOf('a'), _site.Api, Now, Cancel);
        return _site.Known('a');
    }
}
