using System.Security.Cryptography;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clusters;

public sealed class NewAdminFilesTests : EmptyDeployment
{
    [Theory]
    [InlineData("")]
    [InlineData("../a")]
    [InlineData("abcdefghijklmnopqrstuvwxyz012345")]
    public void Name_is_refused_when_no_user_can_have_it(string name)
    {
        Assert.Equal("a_cdefghijklmnopqrstuvwxyz01234.key", new NewAdminFiles("A_cdefghijklmnopqrstuvwxyz01234").KeyFile);
        Refused("An admin's name", () => _ = new NewAdminFiles(name));
    }

    [Fact]
    public void Read_accepts_only_the_file_of_a_new_admin()
    {
        Assert.Equal(new byte[2048], NewAdminFiles.Read(PutPem("STRONGROOM NEW ADMIN", 2048)));
        Refused("is not the file of a new admin", () => NewAdminFiles.Read(PutPem("STRONGROOM NEW ADMIN", 2049)));
        Refused("is not the file of a new admin", () => NewAdminFiles.Read(PutPem("PRIVATE KEY", 10)));
        Refused("is not the file of a new admin", () => NewAdminFiles.Read(Layout.Root));
        Refused("is not the file of a new admin", () => NewAdminFiles.Read(Put("notes.txt", "text")));

        string PutPem(string label, int length) => Put("bob.admin", PemEncoding.WriteString(label, new byte[length]));
    }
}
