using Strongroom.Deployment.Backups.Repositories;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Repositories;

public sealed class NoticesTests
{
    [Theory]
    [InlineData(1, 0)]
    [InlineData(0, 5)]
    [InlineData(-1, 5)]
    public void Newest_file_of_a_notice_counts_and_a_withdrawal_wins_a_tie(int secondsLater, long bytes)
    {
        var hidden = new StoredFile("a.deleting", 0, Now.AddDays(1), "version");

        var files = Notices.KeepNewestNotices([new("a.deleting~x", 0, Now.AddSeconds(secondsLater)), new("a.deleting", 5, Now), hidden]);

        Assert.Equal([hidden, new StoredFile("a.deleting", bytes, Now.AddSeconds(Math.Max(secondsLater, 0)))], files);
    }
}
