using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clusters;

public sealed class LostKmsServersFileTests : EmptyDeployment
{
    [Fact]
    public void Create_keeps_the_servers_that_an_earlier_run_has_listed()
    {
        var file = new LostKmsServersFile(Layout, Deployed.Id);
        file.Write(["kms-a", "kms-b"]);

        file.Create();

        Assert.Equal("kms-a kms-b", string.Join(' ', file.Read()));
    }

    [Fact]
    public void Create_also_creates_a_private_folder_for_the_cluster()
    {
        var file = new LostKmsServersFile(Layout, Deployed.Id);
        Directory.Delete(Layout.Cluster(Deployed.Id));

        file.Create();

        Assert.True(file.Exists);
        Assert.Empty(file.Read());
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(Layout.Cluster(Deployed.Id)));
        file.Delete();
        Assert.False(file.Exists);
    }
}
