using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Disk.Backups;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Catalog;

public sealed class OwnershipTests : IDisposable
{
    private const string NewAccount = "000000000002";
    private const string NewRegion = "xx-east-2";

    private readonly BackupSite _site = new(hasRepository: false);

    public void Dispose() => _site.Dispose();

    [Theory]
    [InlineData(Ownership.Nobody, false, false, NewAccount, NewRegion)]
    [InlineData(Account, true, false, NewAccount, Region)]
    [InlineData(Account, true, true, Account, Region)]
    [InlineData(Account, false, false, Account, Region)]
    public void First_account_gets_only_clusters_that_no_caller_has_created(string before, bool isAdopted, bool isShared, string account, string region)
    {
        var cluster = Owner with { Account = before, IsAdopted = isAdopted, HasSharedOwner = isShared };
        _site.Api.Change(record => record.With(cluster).With(_site.Keep(Entry('a') with { Account = before })).With(Entry('b') with { Account = before }));

        Ownership.AssignToAccount(_site.Api, _site.Layout, NewAccount, NewRegion);

        var taken = Assert.Single(_site.Api.Current.Clusters);
        Assert.Equal((account, region), (taken.Account, taken.Region));
        Assert.Equal([(account, region), (account, Region)], _site.Api.Current.Backups.Select(backup => (backup.Account, backup.Region)));
        Assert.True(_site.Regions.HasFileOf(_site.Known('a')));
    }

    [Fact]
    public void Backup_follows_its_cluster_only_when_both_had_the_same_account()
    {
        const string Stranger = "000000000003";
        _site.List(Entry('a'), Entry('b') with { Account = Stranger }, Entry('c') with { Content = OtherCluster });
        _site.Api.Change(record => record with { Clusters = [Owner with { IsAdopted = true }] });

        Ownership.AssignToAccount(_site.Api, _site.Layout, NewAccount, NewRegion);

        Assert.Equal((NewAccount, Stranger, Account), (_site.Known('a').Account, _site.Known('b').Account, _site.Known('c').Account));
    }

    [Fact]
    public void Restored_endpoint_gets_the_resources_of_the_replaced_accounts()
    {
        var file = new ApiRecordFile(_site.Layout);
        _site.List(Entry('a'), Entry('b') with { Account = "000000000003" });
        file.WriteReplacedAccounts([Account]);

        Ownership.AssignToAccount(_site.Api, _site.Layout, Account, Region);
        Assert.NotNull(file.ReadReplacedAccounts());

        Ownership.AssignToAccount(_site.Api, _site.Layout, NewAccount, NewRegion);
        Assert.Equal((NewAccount, NewAccount, "000000000003"), (_site.Api.Current.Clusters[0].Account, _site.Known('a').Account, _site.Known('b').Account));
        Assert.Null(file.ReadReplacedAccounts());
    }

    [Fact]
    public void Restored_endpoint_gets_the_clusters_of_all_replaced_accounts_and_no_other()
    {
        var other = Owner with { Cluster = OtherCluster, Account = "000000000003" };
        _site.Api.Change(record => record.With(Owner).With(other));
        new ApiRecordFile(_site.Layout).WriteReplacedAccounts(["000000000004", Account]);

        Ownership.AssignToAccount(_site.Api, _site.Layout, NewAccount, NewRegion);

        Assert.Equal([Owner with { Account = NewAccount }, other], _site.Api.Current.Clusters);
    }

    [Fact]
    public void Adopted_cluster_keeps_the_region_of_its_subnets_and_takes_no_backup_of_a_created_cluster()
    {
        var adopted = Owner with { Cluster = OtherCluster, IsAdopted = true, Subnets = [new("a", "old")] };
        _site.List(Entry('a'));
        _site.Api.Change(record => record.With(adopted));

        Ownership.AssignToAccount(_site.Api, _site.Layout, NewAccount, NewRegion);

        Assert.Equal(ZoneSubnet.Of(NewAccount, Region, "a"), Assert.Single(_site.Api.Current.Clusters[1].Subnets));
        Assert.Equal(Account, _site.Known('a').Account);
    }

    [Fact]
    public void Taken_cluster_gets_the_subnets_of_its_new_owner_and_a_repetition_changes_nothing()
    {
        var other = Owner with { Cluster = OtherCluster, IsAdopted = true, Account = NewAccount, Subnets = [new("a", "chosen")] };
        _site.Api.Change(record => record.With(Owner with { Account = Ownership.Nobody, Subnets = [new("b", "old")] }).With(other));

        Ownership.AssignToAccount(_site.Api, _site.Layout, NewAccount, NewRegion);
        var taken = _site.Api.Current;
        Ownership.AssignToAccount(_site.Api, _site.Layout, NewAccount, NewRegion);

        Assert.Equal(ZoneSubnet.Of(NewAccount, NewRegion, "b"), Assert.Single(taken.Clusters[0].Subnets));
        Assert.Equal(other, taken.Clusters[1]);
        Assert.Same(taken, _site.Api.Current);

        _site.Api.Change(record => record.With(Entry('a') with { Account = Ownership.Nobody }));
        Ownership.AssignToAccount(_site.Api, _site.Layout, NewAccount, NewRegion);
        Assert.Equal(NewAccount, _site.Known('a').Account);
    }
}
