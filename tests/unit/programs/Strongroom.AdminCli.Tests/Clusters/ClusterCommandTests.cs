using Strongroom.AdminCli.Clusters;
using Strongroom.Deployment;

namespace Strongroom.AdminCli.Tests.Clusters;

public sealed class ClusterCommandTests
{
    [Fact]
    public void Certificate_file_may_be_as_long_as_the_hsm_accepts()
    {
        using var folder = new TemporaryDirectory();
        var (file, longest) = (folder["chain.crt"], new string('a', 20_000));
        Assert.Equal($"{file} does not exist.", Assert.Throws<RefusalException>(() => ClusterCommand.ReadPem(file)).Message);

        File.WriteAllText(file, longest);
        Assert.Equal(longest, ClusterCommand.ReadPem(file));

        File.AppendAllText(file, "a");
        Assert.Equal($"{file} is longer than 20000 bytes.", Assert.Throws<RefusalException>(() => ClusterCommand.ReadPem(file)).Message);
    }
}
