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
        File.SetLastWriteTimeUtc(folder.AuthorityFile, DateTime.UnixEpoch);
        new ClientConfiguration([new(configured, "hsm1", folder.AuthorityFile, "", [])], new("log", "info")).Write(site.Layout);
        File.WriteAllText(new HsmClusterFiles(site.Layout, site.Hsm.Deployed.Id).TrustAnchorFile, ofHsm);

        await new AuthorityFollower(site.Layout).FollowAsync(TestContext.Current.CancellationToken);

        Assert.Equal(follows ? ScriptedServingHsm.Authority : "earlier", folder.FindAuthority());
        Assert.Equal(follows, File.Exists(new ClusterControl(site.Layout).TrustAnchorFile(site.Cluster)));
    }

    [Theory]
    [InlineData("damaged deployment")]
    [InlineData("missing CA")]
    [InlineData("unreadable CA")]
    [InlineData("stopped HSM")]
    public async Task Follower_keeps_running_when_a_step_fails(string fault)
    {
        await using var site = new ScriptedServingHsm();
        var folder = new ClientFolder(site.Layout);
        folder.Create();
        folder.WriteAuthority("earlier");
        File.SetLastWriteTimeUtc(folder.AuthorityFile, DateTime.UnixEpoch);
        ClientConfiguration.Cluster cluster = new(MachineFolder.ClusterName, "hsm1", folder.AuthorityFile, "", []);
        new ClientConfiguration([cluster], new("log", "info")).Write(site.Layout);
        var anchor = new HsmClusterFiles(site.Layout, site.Hsm.Deployed.Id).TrustAnchorFile;
        switch (fault)
        {
            case "damaged deployment":
                File.WriteAllText(site.Layout.DeploymentFile, "{");
                break;
            case "missing CA":
                File.CreateSymbolicLink(anchor, site.Folder.PathOf("missing"));
                break;
            case "unreadable CA":
                Directory.CreateDirectory(anchor);
                break;
            default:
                File.WriteAllText(anchor, "later");
                site.Hsm.Stop();
                break;
        }

        using var stop = new CancellationTokenSource();
        var running = new AuthorityFollower(site.Layout).RunAsync(stop.Token);
        var hasEnded = running.IsCompleted;
        await stop.CancelAsync();
        await running;

        Assert.False(hasEnded);
        Assert.Equal("earlier", folder.FindAuthority());
    }
}
