using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk.Backups;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Uploads;

public sealed class ForeignBackupsTests
{
    [Fact]
    public void Backups_are_grouped_by_cluster_and_machine()
    {
        BackupEntry[] foreign =
        [
            Entry('a', 1),
            Entry('b', 3) with
            {
                Hsm = OtherMaker,
            },
            Entry('c', 2) with
            {
                Hsm = "hsm-ccccccccccc",
                Hsms = [Maker, OtherMaker],
            },
            Entry('d') with
            {
                Hsm = "hsm-ddddddddddd",
            },
            Entry('e') with
            {
                ClusterMade = Now,
            },
            Entry('f') with
            {
                Content = OtherCluster,
            },
            Entry('g') with
            {
                Store = "xx-east-2",
            },
        ];
        var record = ApiRecord.Empty with { Backups = [Entry('z'), .. foreign.Select(backup => backup with { IsForeign = true })] };

        var groups = ForeignBackups.GroupByMachine(record, Region).Select(made => Letters(made.Backups.Select(backup => backup.Backup)));

        Assert.Equal(["bca", "d", "e", "f"], groups.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("whole", "")]
    [InlineData("without the KMS", "b")]
    [InlineData("unusable keys", "b")]
    [InlineData("older", "bd")]
    [InlineData("missing", "bd")]
    [InlineData("damaged", "bd")]
    [InlineData("deleted", "bd")]
    [InlineData("pending", "bd")]
    [InlineData("foreign", "bd")]
    [InlineData("other cluster", "bd")]
    [InlineData("not uploaded", "bd")]
    public void Last_backups_are_replaced_only_by_a_stored_own_one_with_the_same_parts(string state, string expected)
    {
        using var site = new BackupSite();
        var whole = Entry('z') with { HasKms = true };
        var own = state switch
        {
            "without the KMS" => whole with { HasKms = false },
            "unusable keys" => whole with { Position = new(1, 1) { UnusableKeys = 1 } },
            "older" => whole with { Created = Now.AddDays(-20) },
            "missing" => whole with { IsMissing = true },
            "damaged" => whole with { Damage = "changed" },
            "deleted" => whole with { IsDeleted = true },
            "pending" => whole with { State = BackupState.PendingDeletion },
            "foreign" => whole with { IsForeign = true },
            "other cluster" => whole with { Content = OtherCluster },
            "not uploaded" => site.Keep(whole),
            _ => whole,
        };
        var impaired = new BackupPosition(1, 1) { UnusableKeys = 1 };
        var made = new ForeignBackups([
            Entry('a', 9) with
            {
                HasKms = true,
            },
            Entry('b', 8) with
            {
                HasKms = true,
            },
            Entry('c', 7) with
            {
                HasKms = true,
                Position = impaired,
            },
            Entry('d', 6) with
            {
                Position = impaired,
            },
            Entry('e', 5) with
            {
                HasKms = true,
                State = BackupState.PendingDeletion,
            },
        ]);

        var last = made.Backups.Where(backup => made.IsIrreplaceable(backup, ApiRecord.Empty.With(own), site.Regions));

        Assert.Equal(expected, Letters(last.Select(backup => backup.Backup)));
    }

    [Theory]
    [InlineData(true, true, false)]
    [InlineData(true, null, true)]
    [InlineData(true, false, true)]
    [InlineData(false, true, true)]
    public void Backup_that_may_have_the_KMS_is_kept_until_a_repository_has_one_with_it(bool hasRepository, bool? ownHasKms, bool isKept)
    {
        using var site = new BackupSite(hasRepository);
        var ofEarlierRelease = Entry('a', 9) with { HasKms = null };
        var made = new ForeignBackups([ofEarlierRelease, Entry('b', 8)]);
        var record = ApiRecord.Empty.With(Entry('z') with { HasKms = ownHasKms });

        Assert.Equal(isKept, made.IsIrreplaceable(ofEarlierRelease, record, site.Regions));
    }
}
