using Strongroom.Deployment.Clients.Bundles;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.Manage.Tests.Deployment.Disk.Setup;

public sealed class AdminKeysFolderTests : EmptyDeployment
{
    [Fact]
    public void Bundle_is_written_only_into_an_existing_folder_that_has_none()
    {
        var folder = new AdminKeysFolder(At("keys"));
        var bundle = new Bundle(1, ClusterA, "key", "CA", []);
        folder.WriteBundleIfMissing(bundle);
        Assert.False(Has("keys"));
        Put("keys/alice.key");

        folder.WriteBundleIfMissing(bundle);
        folder.WriteBundleIfMissing(bundle with { Cluster = ClusterB });

        Assert.Contains(ClusterA, Text("keys/cluster.bundle"), StringComparison.Ordinal);
        Assert.Equal((true, false), (folder.HasKey("alice"), folder.HasKey("bob")));
    }
}
