using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Hsms;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Checks;

/// <summary>Which backup counts as the last one, and when a cluster needs one.</summary>
public sealed class BackupAgeTests : CheckedSite
{
    [Theory]
    [InlineData(59, false)]
    [InlineData(61, true)]
    public void Lack_of_a_backup_is_a_fault_only_an_hour_after_the_repository_was_chosen(int minutes, bool isFailing)
    {
        Site.List();
        File.SetLastWriteTimeUtc(Site.Regions.RecordFile(Region), Now.AddMinutes(-minutes).UtcDateTime);

        Assert.Equal(isFailing, Check().IsFailing);
    }

    [Theory]
    [InlineData(0.5, false, 'b')]
    [InlineData(0.5, true, 'a')]
    [InlineData(2, false, 'a')]
    public void Newer_whole_backup_of_another_machine_decides_which_keys_are_at_risk(double age, bool isMissing, char newest)
    {
        Site.List(Entry('a', 1), Entry('b', age) with { IsForeign = true, IsMissing = isMissing });

        var status = Check();

        Assert.Equal(Now.AddDays(-1), status.Last);
        Assert.Equal(Site.Known(newest).Position, status.Position);
        Assert.Equal(Site.Known(newest).Created, status.LastOfAnyMachine);
    }

    [Theory]
    [InlineData(false, "first.backup", true)]
    [InlineData(false, "first-fork-a.backup", false)]
    [InlineData(true, "first.backup", false)]
    public void Manual_backup_counts_only_without_a_repository(bool hasRepository, string name, bool counts)
    {
        using var site = new BackupSite(hasRepository);
        site.Deploy();
        site.List();
        File.WriteAllBytes(Path.Combine(Directory.CreateDirectory(site.Layout.Backups).FullName, name), ContentOf(Entry('a', 1)));

        Assert.Equal(counts, Assert.Single(BackupCheck.Run(site.Layout, Now)).Last == Now.AddDays(-1));
    }

    [Theory]
    [InlineData(true, 59, false)]
    [InlineData(false, 59, false)]
    [InlineData(false, -61, true)]
    public void Lack_of_a_backup_is_only_a_warning_after_the_servers_have_started_or_got_a_KMS(bool isStart, int minutesAgo, bool isFailing)
    {
        Site.List();
        WriteKmsSettings();
        File.WriteAllText(Site.Layout.ServersSocket, "");
        File.SetLastWriteTimeUtc(isStart ? Site.Layout.ServersSocket : Site.Layout.KmsFile, Now.AddMinutes(-minutesAgo).UtcDateTime);

        Assert.Equal(isFailing, Assert.Single(Check().Problems).IsFault);
    }

    [Fact]
    public void New_cluster_needs_no_backup_yet()
    {
        DeploymentFile.Change(Site.Layout, record => record with { Clusters = [Owner.ToDeployed() with { Created = Now.AddHours(-30) }] });

        var status = Check();

        Assert.Empty(status.Problems);
        Assert.Empty(BackupFindings.Of(Site.Layout.Root, [status]));
    }

    [Fact]
    public void Backups_of_other_machines_count_only_when_they_can_restore_this_cluster()
    {
        var foreign = Entry('b') with { IsForeign = true };
        Site.List(
            Entry('a', 1),
            foreign with
            {
                State = BackupState.Creating,
            },
            foreign with
            {
                Backup = IdOf('c'),
                IsDeleted = true,
            },
            foreign with
            {
                Backup = IdOf('d'),
                Origin = new(Region, IdOf('z'), Now),
            },
            foreign with
            {
                Backup = IdOf('e'),
                Content = OtherCluster,
            }
        );
        var sealedHsm = new HsmStatus(Maker, Cluster, HsmRunState.Sealed, "", "file", "127.0.0.1", "", true, 1, 1, 0, 0, 1, new());

        var status = Assert.Single(BackupCheck.Run(Site.Layout, Now, [sealedHsm]));

        Assert.Empty(status.Problems);
        Assert.Equal((Cluster, Region), (status.Cluster, status.Region));
        Assert.Equal(Site.Settings.Store, status.Store);
        Assert.Equal(Now.AddDays(-1), status.LastOfAnyMachine);
        Assert.Equal(Entry('a').Position, status.Position);
    }

    [Fact]
    public void Backup_needs_no_KMS_when_that_is_of_another_cluster()
    {
        SupervisedHsms.AddKms(Site.Layout, OtherCluster);
        Site.List(Entry('a'));

        Assert.Equal(Now, Check().Last);
    }

    [Fact]
    public void Machine_without_a_backup_relies_on_the_newest_of_the_others()
    {
        Site.List(Entry('b') with { IsForeign = true }, Entry('a', 1) with { IsForeign = true });

        var status = Check();

        Assert.Null(status.Last);
        Assert.Equal(Now, status.LastOfAnyMachine);
        Assert.Equal(Entry('b').Position, status.Position);
    }

    [Fact]
    public void Manual_backup_counts_only_when_it_is_the_newest_and_has_the_KMS()
    {
        File.Delete(Site.Regions.RecordFile(Region));
        WriteKmsSettings();
        Site.List(Entry('a', 1) with { HasKms = true });
        Directory.CreateDirectory(Site.Layout.Backups);
        Save(Entry('b', 2) with { HasKms = true });
        Save(Entry('c', 0.5));

        var incomplete = Check();
        Save(Entry('d', 0.25) with { HasKms = true });

        Assert.Equal(Now.AddDays(-1), incomplete.Last);
        Assert.Equal(Entry('a').Position, incomplete.Position);
        Assert.Equal(BackupProblemKind.WithoutKms, Assert.Single(incomplete.Problems).Kind);
        Assert.Equal(Now.AddDays(-0.25), Check().Last);
        Assert.Empty(Check().Problems);

        void Save(BackupEntry backup) => File.WriteAllBytes(Path.Combine(Site.Layout.Backups, backup.Backup + ".backup"), ContentOf(backup));
    }

    [Fact]
    public void Backups_of_a_deleted_cluster_with_the_same_id_protect_no_keys()
    {
        Site.List(Entry('a') with { ClusterMade = Now.AddDays(-500) });
        Assert.True(Check() is { Last: null, LastOfAnyMachine: null, Position: null });

        Site.List(Entry('a'));
        Site.Api.Change(record => record.With(Owner with { Deleted = Now }));
        Assert.Null(Check().Last);
    }

    [Fact]
    public void Newest_manual_backup_of_the_cluster_gives_the_position_without_a_repository()
    {
        File.Delete(Site.Regions.RecordFile(Region));
        Site.List(Entry('a', 1), Entry('z') with { IsForeign = true });
        Directory.CreateDirectory(Site.Layout.Backups);
        foreach (var backup in new[] { Entry('b', 0.75), Entry('c', 0.5), Entry('d') with { Content = OtherCluster } })
        {
            var file = Path.Combine(Site.Layout.Backups, backup.Backup + ".backup");
            File.WriteAllBytes(file, ContentOf(backup));
            backup.Position!.Record(Site.Layout, file);
        }

        var status = Check();

        Assert.Equal(Now.AddDays(-0.5), status.Last);
        Assert.Equal(Entry('c').Position, status.Position);
        Assert.True(status is { Store: null, LastOfAnyMachine: null, Problems: [] });
    }
}
