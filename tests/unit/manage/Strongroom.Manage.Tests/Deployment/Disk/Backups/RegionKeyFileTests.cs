using System.Text;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class RegionKeyFileTests : EmptyDeployment
{
    [Theory]
    [InlineData('a', 63)]
    [InlineData('a', 65)]
    [InlineData('g', 64)]
    public void Read_refuses_a_key_of_another_form(char digit, int count)
    {
        var file = new RegionKeyFile(At("key"));
        Refused("There is no file", () => file.Read());
        file.Write(new string('F', 64));
        Assert.Equal(new string('F', 64), file.Read());

        file.Write(new string(digit, count));

        Refused("is not a region key", () => file.Read());
    }

    [Fact]
    public void Key_can_be_saved_by_an_editor_on_Windows()
    {
        File.WriteAllText(At("key"), new string('a', 64) + "\r\n", Encoding.Unicode);

        Assert.Equal(new string('a', 64), new RegionKeyFile(At("key")).Read());
    }

    [Fact]
    public async Task Key_is_private_and_a_repeated_command_reads_it_only_once()
    {
        var (file, key) = (new RegionKeyFile(At("key")), new string('a', 64));
        Assert.Equal((true, false), (file.HasFolder, new RegionKeyFile(At("missing/key")).HasFolder));
        file.Write(key);
        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(At("key")));
        RepeatedInput.EnableCache();
        Assert.Equal(key, file.Read());

        await File.WriteAllTextAsync(At("key"), "", Cancel);

        Assert.Equal(key, file.Read());
    }
}
