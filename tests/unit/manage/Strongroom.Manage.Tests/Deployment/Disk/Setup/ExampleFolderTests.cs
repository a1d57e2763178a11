using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.Manage.Tests.Deployment.Disk.Setup;

public sealed class ExampleFolderTests : EmptyDeployment
{
    [Fact]
    public void Example_remembers_its_key_in_a_private_folder()
    {
        var folder = new ExampleFolder(Layout, "kms");
        folder.Create();
        Assert.False(folder.HasKeyId);

        folder.WriteKeyId("id\n");
        folder.WriteMessage("plain");
        folder.WriteCiphertext("sealed"u8.ToArray());

        Assert.Equal((true, "id"), (folder.HasKeyId, folder.ReadKeyId()));
        Assert.Equal(("plain", "sealed"), (Text("customer/kms/message.txt"), Text("customer/kms/message.encrypted")));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(folder.Folder));
    }
}
