using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clusters;

public sealed class ActivationCodeTests : EmptyDeployment
{
    [Fact]
    public void Code_is_private_and_readable_until_it_is_deleted()
    {
        var code = new ActivationCode(Layout);
        code.Keep("code");
        Assert.Equal("code"u8.ToArray(), code.Read(Deployed));
        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(At("customer/activation-code")));

        code.Delete();

        Refused($"{ClusterA} waits for its activation code", () => code.Read(Deployed));
    }
}
