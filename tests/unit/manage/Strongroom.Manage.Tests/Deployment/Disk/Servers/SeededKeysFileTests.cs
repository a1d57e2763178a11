using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Manage.Tests.Deployment.Disk.Servers;

public sealed class SeededKeysFileTests : EmptyDeployment
{
    [Fact]
    public void Add_keeps_earlier_labels_and_lists_each_once()
    {
        Assert.Empty(SeededKeysFile.Read(Layout));
        Put("seeded-hsm-keys", "one\n\ntwo\n");

        SeededKeysFile.Add(Layout, ["two", "three"]);

        Assert.Equal(["one", "two", "three"], SeededKeysFile.Read(Layout));
    }
}
