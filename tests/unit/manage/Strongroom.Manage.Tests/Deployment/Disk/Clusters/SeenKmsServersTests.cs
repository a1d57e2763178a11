using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clusters;

public sealed class SeenKmsServersTests : EmptyDeployment
{
    [Fact]
    public void Withdrawn_server_stays_withdrawn_when_it_is_enrolled_again()
    {
        var seen = new SeenKmsServers(Layout, Deployed.Id);
        seen.Update([]);
        Assert.Equal("", Names($"clusters/{ClusterA}"));

        seen.Update(["kms-b", "kms-a"]);
        seen.Update(["kms-a"]);
        seen.Update(["kms-b", "kms-a"]);
        Assert.Equal("kms-a enrolled\nkms-b withdrawn\n", Text($"clusters/{ClusterA}/seen-kms-servers"));

        seen.Update([]);
        Assert.Equal("kms-a kms-b", string.Join(' ', seen.ReadWithdrawn()));
    }
}
