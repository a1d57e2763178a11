using Strongroom.Aws.Records;
using Strongroom.Deployment.Backups.Catalog;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Catalog;

public sealed class SharedOwnerTests
{
    private static readonly ClusterEntry Creator = Owner with { Account = "000000000002", Region = "xx-east-2" };
    private static readonly RecordSet Shared = SharedOwner.Share(Creator, RecordSet.Empty);

    [Fact]
    public void Only_the_creator_of_an_existing_cluster_writes_the_record_once()
    {
        Assert.Same(Shared, SharedOwner.Share(Creator, Shared));
        Assert.Same(Shared, SharedOwner.Share(Owner with { IsAdopted = true }, Shared));
        Assert.Same(Shared, SharedOwner.Share(Owner with { Deleted = Now }, Shared));
        Assert.NotSame(Shared, SharedOwner.Share(Owner, Shared));
    }

    [Fact]
    public void Adopted_cluster_follows_its_creator_with_only_its_own_backups()
    {
        var adopted = Creator with { IsAdopted = true, HasSharedOwner = true };
        ClusterEntry[] outdated = [adopted with { HasSharedOwner = false }, adopted with { Account = Account }, adopted with { Region = Region }];
        var record = ApiRecord.Empty.With(Entry('a')).With(Entry('b') with { Content = OtherCluster }).With(Entry('c') with { Account = "000000000003" });

        Assert.All(outdated, cluster => Assert.Equal(adopted, Follow(cluster).Clusters[0]));
        Assert.Equal(Owner, Follow(Owner).Clusters[0]);
        Assert.Same(adopted, Follow(adopted).Clusters[0]);
        Assert.Equal([Creator.Account, Account, "000000000003"], Follow(outdated[1]).Backups.Select(backup => backup.Account));

        ApiRecord Follow(ClusterEntry cluster) => SharedOwner.Follow(record.With(cluster), Cluster, Shared, account => account == Creator.Account);
    }
}
