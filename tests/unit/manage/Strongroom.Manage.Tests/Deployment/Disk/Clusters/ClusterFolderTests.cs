using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clusters;

public sealed class ClusterFolderTests : EmptyDeployment
{
    [Fact]
    public void List_has_the_unlisted_hsms_of_the_cluster_but_none_of_another()
    {
        var store = $$"""{"store":"/old/clusters/{{ClusterA}}/store.db"}""";
        Put($"hsms/{HsmA}/hsm.log");
        Put($"hsms/{HsmB}/hsm.json", store);
        Put("hsms/unlisted/hsm.json", store);
        Put("hsms/foreign/hsm.json", $$"""{"store":"/old/clusters/{{ClusterB}}/store.db"}""");
        Put("hsms/damaged/hsm.json", "{");

        var folders = new ClusterFolder(Layout, Deployed.Id).ListWithHsmFolders([First, First with { Hsm = "hsm-ccccccccccc" }], [Second]);

        Assert.Equal([At($"hsms/{HsmA}"), At("hsms/unlisted"), At($"clusters/{ClusterA}")], folders);
    }

    [Fact]
    public void DeleteDatabase_deletes_its_journal_and_keeps_the_trust_anchor()
    {
        var folder = new ClusterFolder(Layout, Deployed.Id);
        Assert.False(folder.HasTrustAnchor);
        folder.WriteTrustAnchor("CA");
        Assert.True(folder.HasTrustAnchor);
        Assert.Equal(PrivateFile.Everyone, File.GetUnixFileMode(folder.TrustAnchorFile));
        Put(Put(Layout.Store(Deployed.Id)) + "-wal");
        Assert.True(folder.HasDatabase);

        ClusterFolder.DeleteDatabase(Layout.Store(Deployed.Id));

        Assert.Equal(("customerCA.crt", "CA", false), (Names($"clusters/{ClusterA}"), folder.ReadTrustAnchor(), folder.HasDatabase));
    }
}
