using Strongroom.Deployment.Backups.Catalog;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Catalog;

public sealed class ArnsTests
{
    [Fact]
    public void Backup_has_the_partition_of_its_region() =>
        Assert.Equal($"arn:aws-cn:cloudhsm:cn-north-1:{Account}:backup/{IdOf('a')}", (Entry('a') with { Region = "cn-north-1" }).Arn);

    // Callers keep these ids, so they must not change between releases.
    [Fact]
    public void Network_ids_depend_only_on_kind_and_owner()
    {
        Assert.Equal("vpc-a91552e142749aefc", Arns.NetworkId("vpc", "owner"));
        Assert.Equal(new ZoneSubnet("a", "subnet-664c311d667e96fba"), ZoneSubnet.Of("000000000002", "xx-east-2", "a"));
    }
}
