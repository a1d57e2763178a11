using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clients;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clients;

public sealed class ApplicationFileTests : EmptyDeployment
{
    [Theory]
    [InlineData("installed.json", "other", true)]
    [InlineData("installed.json", "strongroom.json", false)]
    [InlineData("other", "other", false)]
    public void Write_keeps_the_operators_mode_only_in_the_folder_of_an_installed_bundle(string first, string second, bool isKept)
    {
        const UnixFileMode Chosen = PrivateFile.OwnerOnly | UnixFileMode.GroupRead;
        Put(first);
        Put(second);
        ApplicationFile.WriteIfChanged(Layout, At("env"), "old", Chosen);
        ApplicationFile.WriteIfChanged(Layout, At("env"), "old", PrivateFile.Everyone);
        Assert.Equal(Chosen, File.GetUnixFileMode(At("env")));

        ApplicationFile.Write(Layout, At("env"), "new");

        Assert.Equal(("new", isKept ? Chosen : PrivateFile.OwnerOnly), (Text("env"), File.GetUnixFileMode(At("env"))));
    }
}
