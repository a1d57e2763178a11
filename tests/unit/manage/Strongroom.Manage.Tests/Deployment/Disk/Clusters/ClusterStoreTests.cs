using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Files;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clusters;

public sealed class ClusterStoreTests : EmptyDeployment
{
    [Theory]
    [InlineData("/old/clusters/one/store.db", "one", false)]
    [InlineData("etcd://a:1,b:2/one?ca=/x/y", "one", true)]
    [InlineData("etcd://a:1/one/two", null, false)]
    [InlineData("/elsewhere/store.db", null, false)]
    public void ClusterOf_finds_the_cluster_in_the_location(string store, string? cluster, bool usesEtcd)
    {
        Put("one/hsm.json", $$"""{"store":"{{store}}"}""");

        Assert.Equal(cluster, ClusterStore.ReadClusterId(At("one")));
        Assert.Equal(usesEtcd, ClusterStore.UsesEtcd(At("one")));
    }

    [Fact]
    public void Location_is_sqlite_unless_an_hsm_of_the_cluster_names_an_etcd()
    {
        var store = new ClusterStore(Layout, Deployed);
        Put(Layout.HsmSettings(First.Id), $$"""{"store":"etcd://127.0.0.2:1,127.0.0.3:1/{{ClusterA}}?ca=/a&cert=/b&key=/c"}""");
        Deploy(First with { Cluster = ClusterB });
        Assert.Equal(Layout.Store(Deployed.Id), store.Location);
        Assert.False(store.IsEtcd);

        Deploy(First);

        Assert.True(store.IsEtcd);
        Assert.Equal("127.0.0.2:1 127.0.0.3:1", string.Join(' ', store.EtcdMembers));
        Assert.Contains($"/{ClusterA}-kms?", store.KmsLocation, StringComparison.Ordinal);
        Assert.Equal(store.KmsLocation, store.FollowedKmsLocation.Location);
    }

    [Fact]
    public void Own_etcd_is_used_whatever_the_hsms_name()
    {
        Deploy(First);
        Put(Layout.HsmSettings(First.Id), $$"""{"store":"etcd://127.0.0.2:1/{{ClusterA}}?ca=/a&cert=/b&key=/c"}""");
        var own = new ClusterStore(Layout, Deployed with { Etcd = [new("one", "127.0.0.5")] });

        Assert.Equal(At($"hsms/{HsmA}/etcd-members.json"), new ClusterStore(Layout, Deployed).FollowedKmsLocation.MembersFile);
        Assert.Equal((true, "127.0.0.5:2379"), (own.IsEtcd, Assert.Single(own.EtcdMembers)));
        Assert.Null(own.ForeignEtcd ?? own.FollowedKmsLocation.MembersFile);
        Assert.StartsWith($"etcd://127.0.0.5:2379/{ClusterA}-kms?", own.FollowedKmsLocation.Location, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{")]
    [InlineData("""{"store":1}""")]
    public void Damaged_settings_are_not_taken_for_sqlite(string text)
    {
        Deploy(First);
        Put(Layout.HsmSettings(First.Id), text);

        Refused("can't be read", () => _ = new ClusterStore(Layout, Deployed).Location);
        Assert.Null(ClusterStore.ReadClusterId(Layout.Hsm(First.Id)));
    }

    [Fact]
    public void Location_has_the_members_that_the_hsm_has_learned()
    {
        const string Rest = $"/{ClusterA}?ca=/a&cert=/b&key=/c";
        Deploy(First);
        Put(Layout.HsmSettings(First.Id), $$"""{"store":"etcd://127.0.0.2:1,127.0.0.3:1{{Rest}}"}""");
        var members = new FollowedAddresses(["127.0.0.2:1", "127.0.0.3:1"], ["127.0.0.3:1", "127.0.0.4:1"], []);
        members.Write(At($"hsms/{HsmA}/etcd-members.json"));

        var store = new ClusterStore(Layout, Deployed);

        Assert.Equal($"etcd://127.0.0.3:1,127.0.0.4:1{Rest}", store.Location);
        Assert.StartsWith("etcd://127.0.0.3:1,127.0.0.4:1/", store.KmsLocation, StringComparison.Ordinal);
        Assert.StartsWith("etcd://127.0.0.2:1,", store.FollowedKmsLocation.Location, StringComparison.Ordinal);
    }

    [Fact]
    public void Location_comes_from_another_hsm_when_the_first_has_lost_its_folder()
    {
        const string Options = $"?ca=/{ClusterA}/a&cert=/b&key=/c";
        var store = new ClusterStore(Layout, Deployed);
        Deploy(First, Second);
        Assert.Empty(store.EtcdMembers);
        Assert.Null(store.ForeignAccess);

        Put(Layout.HsmSettings(Second.Id), $$"""{"store":"etcd://127.0.0.2:1/{{ClusterA}}{{Options}}"}""");

        Assert.Equal($"etcd://127.0.0.2:1/{ClusterA}-kms{Options}", store.KmsLocation);
        Assert.Equal(At($"hsms/{HsmB}/etcd-members.json"), store.FollowedKmsLocation.MembersFile);
    }
}
