using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Disk;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Catalog;

public sealed class ApiRecordTests
{
    [Fact]
    public void Change_of_a_backup_keeps_its_place_and_returns_the_same_record_when_nothing_changes()
    {
        var record = ApiRecord.Empty.With(Entry('a')).With(Entry('b'));

        Assert.Same(record, record.WithBackup(IdOf('a'), backup => backup with { Bytes = 0 }));
        Assert.Same(record, record.WithBackup(IdOf('c'), backup => backup with { Bytes = 1 }));
        Assert.Equal([Entry('a') with { Bytes = 1 }, Entry('b')], record.WithBackup(IdOf('a'), backup => backup with { Bytes = 1 }).Backups);
    }

    [Fact]
    public void Approvals_are_needed_only_for_a_deployed_cluster_with_a_quorum()
    {
        var guarded = Owner with { HasQuorum = true, IsDeployed = true };
        ClusterEntry[] others = [guarded with { HasQuorum = false }, guarded with { IsDeployed = false }, guarded with { Deleted = Now }];

        Assert.True(ApiRecord.Empty.With(guarded).NeedsApprovals(Cluster));
        Assert.False(ApiRecord.Empty.With(guarded).NeedsApprovals(OtherCluster));
        Assert.All(others, cluster => Assert.False(ApiRecord.Empty.With(cluster).NeedsApprovals(Cluster)));
    }

    [Fact]
    public void Cluster_is_not_restored_from_a_source_that_is_being_deleted()
    {
        var source = Entry('a') with { Content = OtherCluster, State = BackupState.PendingDeletion };

        Assert.Null(ApiRecord.Empty.With(source).BackupToRestore(Owner with { SourceBackup = source.Backup }));
    }

    [Fact]
    public void Cluster_is_not_restored_from_a_newer_backup_of_another_cluster()
    {
        var record = ApiRecord.Empty.With(Entry('a')).With(Entry('b') with { Content = OtherCluster });

        Assert.Equal(IdOf('a'), record.BackupToRestore(Owner)?.Backup);
        Assert.Equal(IdOf('a'), record.LastBackupOf(Owner)?.Backup);
    }

    [Fact]
    public void Cluster_is_described_by_the_deployment_once_that_lists_it()
    {
        using var site = new BackupSite(hasRepository: false);
        var other = Owner.ToDeployed() with { Cluster = OtherCluster };
        var listed = Owner.ToDeployed() with { Member = new("one", "127.0.0.1", Cluster) };
        DeploymentFile.Change(site.Layout, record => record with { Clusters = [other] });

        var planned = Owner.DeployedIn(site.Layout);
        DeploymentFile.Change(site.Layout, record => record with { Clusters = [other, listed] });

        Assert.Equal((Cluster, "FIPS", Owner.Created), (planned.Cluster, planned.Mode, planned.Created));
        Assert.Equal("one", Owner.DeployedIn(site.Layout).Member?.Name);
    }

    [Fact]
    public void Cluster_without_own_backups_is_restored_only_from_its_source()
    {
        var record = ApiRecord.Empty.With(Entry('a')).With(Entry('b'));
        var cluster = Owner with { Cluster = OtherCluster };

        Assert.Null(record.BackupToRestore(cluster));
        Assert.Equal(IdOf('b'), record.BackupToRestore(cluster with { SourceBackup = IdOf('b') })?.Backup);
    }

    [Fact]
    public void Cluster_is_listed_until_its_deletion_begins()
    {
        using var site = new BackupSite(hasRepository: false);
        ClusterEntry[] states = [Owner, Owner with { IsDeleting = true }, Owner with { Deleted = Now }, Owner with { Cluster = OtherCluster }];

        foreach (var cluster in states)
        {
            site.Api.Change(record => record with { Clusters = [cluster] });
            Assert.Equal(cluster == Owner, ListedClusters.Contains(site.Layout, Cluster));
        }
    }
}
