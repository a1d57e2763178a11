using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clusters;

public sealed class ActivationCodeTests : EmptyDeployment
{
    [Fact]
    public void Code_is_private_and_readable_until_it_is_deleted()
    {
        var code = new ActivationCode(Layout);
        code.Save("code");
        Assert.Equal("code"u8.ToArray(), code.Read(Deployed));
        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(At("customer/activation-code")));

        code.Delete();

        Refused($"{ClusterA} waits for its activation code", () => code.Read(Deployed));
    }

    [Fact]
    public void Missing_code_advises_to_activate_or_to_delete_this_cluster()
    {
        var advice = Assert.Throws<RefusalException>(() => new ActivationCode(Layout).Read(Deployed)).Remedy;

        var folder = ShellWord.Quote(Layout.Root);
        Assert.Contains($" cluster activate --dir {folder} --cluster {ClusterA}\n", advice, StringComparison.Ordinal);
        Assert.EndsWith($" cluster delete --dir {folder} {ClusterA}", advice, StringComparison.Ordinal);
    }
}
