using Strongroom.Deployment.Backups.Catalog;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Catalog;

public sealed class BackupHistoryTests
{
    [Fact]
    public void Only_a_found_file_is_sorted_by_cluster_then_position_then_date()
    {
        var found = Entry('x') with { IsFound = true };
        (BackupEntry Last, string Order)[] cases =
        [
            (Entry('a', 9), "bda"),
            (Entry('c', 9) with { IsFound = true }, "bcd"),
            (Entry('a') with { IsFound = true }, "abd"),
            (found, "bdx"),
            (found with { ClusterMade = Now.AddDays(-500) }, "xbd"),
            (found with { Position = null, Created = Now.AddDays(-3) }, "bxd"),
            (found with { Position = null, Created = Now.AddDays(-2) }, "bdx"),
        ];

        Assert.All(cases, one => Assert.Equal(one.Order, Sort(Entry('b', 4), Entry('d', 2), one.Last)));
        Assert.Equal("za", Sort(Entry('z') with { ClusterMade = Now.AddDays(-500) }, Entry('a', 9) with { IsFound = true }));

        static string Sort(params BackupEntry[] listed) => Letters(BackupHistory.Sort(Owner, listed).Select(backup => backup.Backup));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(-1, false)]
    public void Date_decides_the_cluster_of_a_backup_from_an_earlier_release(int seconds, bool isOwn) =>
        Assert.Equal(isOwn, BackupHistory.IsSinceCreation(Owner, Entry('a') with { ClusterMade = null, Created = Owner.Created.AddSeconds(seconds) }));
}
