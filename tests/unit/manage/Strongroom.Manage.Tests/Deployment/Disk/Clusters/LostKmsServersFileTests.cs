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
}
