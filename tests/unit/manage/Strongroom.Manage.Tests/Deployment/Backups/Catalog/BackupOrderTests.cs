using Strongroom.Deployment.Backups.Catalog;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Catalog;

public sealed class BackupOrderTests
{
    [Theory]
    [InlineData(2, 1, 1, Maker, 60, true)]
    [InlineData(1, 6, 5, Maker, 60, true)]
    [InlineData(1, 5, 6, Maker, 60, true)]
    [InlineData(1, 5, 5, Maker, -1, true)]
    [InlineData(1, 5, 5, Maker, 1, false)]
    [InlineData(1, 4, 6, OtherMaker, 4, true)]
    [InlineData(1, 4, 6, OtherMaker, 5, false)]
    [InlineData(1, 4, 6, Maker, 4, false)]
    [InlineData(1, 4, 5, OtherMaker, 0, false)]
    [InlineData(0, 4, 6, OtherMaker, 4, false)]
    public void Content_decides_before_the_date(int epoch, int sequence, int kms, string hsm, int minutesOlder, bool isNewer)
    {
        var other = Entry('a') with { Position = new(1, 5, 5) };
        var backup = Entry('b') with { Position = new((ulong)epoch, (ulong)sequence, (ulong)kms), Hsm = hsm, Created = Now.AddMinutes(-minutesOlder) };

        Assert.Equal((isNewer, !isNewer), (BackupOrder.IsNewer(backup, other), BackupOrder.IsNewer(other, backup)));
    }

    [Fact]
    public void Cluster_is_restored_from_its_newest_own_whole_backup_or_else_from_its_source()
    {
        var cluster = Owner with { SourceBackup = IdOf('a') };
        var record = ApiRecord.Empty with
        {
            Backups =
            [
                Entry('a') with
                {
                    Content = OtherCluster,
                },
                Entry('b'),
                Entry('c') with
                {
                    Damage = "changed",
                },
                Entry('d') with
                {
                    IsDeleted = true,
                },
                Entry('e') with
                {
                    State = BackupState.Creating,
                },
                Entry('f') with
                {
                    IsForeign = true,
                },
                Entry('g') with
                {
                    Origin = new(Region, IdOf('b'), Now),
                },
                Entry('h') with
                {
                    Account = "000000000002",
                },
                Entry('i') with
                {
                    Region = "xx-east-2",
                },
                Entry('j') with
                {
                    ClusterMade = Now,
                },
            ],
        };

        Assert.Equal(IdOf('b'), record.BackupToRestore(cluster)?.Backup);
        Assert.Equal(IdOf('e'), record.LastBackupOf(cluster)?.Backup);
        Assert.Equal(IdOf('a'), record.WithoutBackup(IdOf('b')).BackupToRestore(cluster)?.Backup);
    }

    [Fact]
    public void Newest_KMS_wins_when_several_backups_overlap()
    {
        var outer = Entry('a') with { Position = new(1, 9, 1) };
        var first = Entry('b') with { Position = new(1, 5, 2), Hsm = OtherMaker };
        var second = Entry('c') with { Position = new(1, 4, 3), Hsm = OtherMaker };

        var sorted = BackupOrder.NewestFirst<BackupEntry>([outer, first, second], backup => backup);

        Assert.Equal("cba", Letters(sorted.Select(backup => backup.Backup)));
    }

    [Fact]
    public void Equal_backup_is_not_newer_and_an_unknown_position_has_no_more_commits()
    {
        var unknown = Entry('a') with { Position = null };

        Assert.False(BackupOrder.IsNewer(Entry('a') with { Backup = IdOf('b') }, Entry('a')));
        Assert.False(BackupOrder.HasCommitsMissingFrom(unknown, Entry('b')));
        Assert.False(BackupOrder.HasCommitsMissingFrom(Entry('b'), unknown));
    }

    [Fact]
    public void Backup_with_unusable_keys_does_not_replace_one_of_an_earlier_release()
    {
        var earlier = Entry('a') with { Position = null };
        var impaired = Entry('b') with { Position = new(1, 1) { UnusableKeys = 1 } };

        Assert.True(impaired.HasMoreUnusableKeysThan(earlier));
        Assert.False(Entry('b').HasMoreUnusableKeysThan(earlier));
    }

    [Theory]
    [InlineData(1, 5, 5, false)]
    [InlineData(1, 6, 4, true)]
    [InlineData(1, 4, 6, true)]
    [InlineData(2, 6, 6, false)]
    public void Backup_has_more_commits_only_within_the_same_epoch(int epoch, int sequence, int kms, bool hasMore)
    {
        var backup = Entry('b') with { Position = new((ulong)epoch, (ulong)sequence, (ulong)kms) };

        Assert.Equal(hasMore, BackupOrder.HasCommitsMissingFrom(backup, Entry('a') with { Position = new(1, 5, 5) }));
    }
}
