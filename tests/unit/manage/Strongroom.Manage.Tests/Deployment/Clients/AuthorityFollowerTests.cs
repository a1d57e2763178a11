using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Manage.Tests.Deployment.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Clients;

public sealed class AuthorityFollowerTests
{
    [Theory]
    [InlineData(MachineFolder.ClusterName, "later", true)]
    [InlineData(MachineFolder.ClusterName, "earlier", false)]
    [InlineData("cluster-zzzzzzzzzzz", "later", false)]
    public async Task Clients_get_the_CA_only_when_an_hsm_of_their_cluster_has_another_one(string configured, string ofHsm, bool follows)
    {
        await using var site = new ScriptedServingHsm();
        var folder = new ClientFolder(site.Layout);
        folder.Create();
        folder.WriteAuthority("earlier");
        File.SetLastWriteTimeUtc(folder.Authority, DateTime.UnixEpoch);
        new ClientConfiguration([new(configured, "hsm1", folder.Authority, "", [])], new("log", "info")).Write(site.Layout);
        File.WriteAllText(new HsmClusterFiles(site.Layout, site.Hsm.Deployed.Id).TrustAnchorFile, ofHsm);

        await new AuthorityFollower(site.Layout).FollowAsync(TestContext.Current.CancellationToken);

        Assert.Equal(follows ? ScriptedServingHsm.Authority : "earlier", folder.FindAuthority());
        Assert.Equal(follows, File.Exists(new ClusterControl(site.Layout).TrustAnchorFile(site.Cluster)));
    }
}
