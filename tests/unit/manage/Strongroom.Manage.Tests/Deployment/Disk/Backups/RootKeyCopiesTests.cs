using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class RootKeyCopiesTests : EmptyDeployment
{
    [Fact]
    public async Task KeepUsed_copies_only_the_keys_of_hsms_with_backups_and_replaces_none()
    {
        var copies = new RootKeyCopies(Layout);
        Put($"hsms/{HsmA}/root.key", "first");
        Put($"hsms/{HsmB}/root.key", "second");
        PutBackup("regions/r/backups/one.backup", HsmA);

        copies.CopyUsedKeys([First, Second]);
        Put($"hsms/{HsmA}/root.key", "changed");
        copies.CopyKeys([First]);
        copies.Add(HsmA, [1]);

        Assert.Equal("first"u8.ToArray(), await copies.ReadAsync(HsmA, Cancel));
        Assert.Null(await copies.ReadAsync(HsmB, Cancel));
    }

    [Theory]
    [InlineData("none", false)]
    [InlineData("regions/r/backups", true)]
    [InlineData("backups", true)]
    [InlineData("running", true)]
    [InlineData("listed", true)]
    [InlineData("damaged", true)]
    public void DeleteUnused_keeps_each_key_that_may_be_needed(string need, bool isKept)
    {
        var copies = new RootKeyCopies(Layout);
        copies.Add(HsmA, [1]);
        PutBackup("regions/r/backups/other.backup", HsmB);
        PutBackup($"{need}/one.backup", HsmA);
        Deploy(need == "running" ? First : Second);
        if (need == "damaged")
        {
            Put("backups/damaged.backup");
        }

        copies.DeleteUnused([Entry("one", "r") with { Hsm = need == "listed" ? HsmA : HsmB }]);

        Assert.Equal(isKept, File.Exists(copies.FileOf(HsmA)));
    }

    [Fact]
    public void Copies_are_private_and_an_HSM_without_a_key_file_gets_none()
    {
        var copies = new RootKeyCopies(Layout);
        Put($"hsms/{HsmA}/root.key", "first");

        copies.CopyKeys([Second, First]);
        Assert.False(Has(copies.FileOf(HsmB)));
        copies.Add(HsmB, [1]);

        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(Layout.BackupKeys));
        Assert.All([HsmA, HsmB], hsm => Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(copies.FileOf(hsm))));
    }

    [Fact]
    public void All_keys_are_copied_and_all_unused_ones_are_overwritten_once_there_are_regions()
    {
        var copies = new RootKeyCopies(Layout);
        Put($"hsms/{HsmA}/root.key", "first");
        Put($"hsms/{HsmB}/root.key", "second");

        copies.CopyKeys([First, Second]);
        copies.DeleteUnused([]);
        Assert.Equal(("first", "second"), (Text(copies.FileOf(HsmA)), Text(copies.FileOf(HsmB))));

        using var key = new FileStream(copies.FileOf(HsmA), FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        Directory.CreateDirectory(Layout.Regions);
        copies.DeleteUnused([]);
        Assert.Equal(("", 0), (Names(Layout.BackupKeys), key.ReadByte()));
    }

    [Fact]
    public void Missing_folders_and_damaged_backups_do_not_stop_the_copy_of_a_used_key()
    {
        var copies = new RootKeyCopies(Layout);
        Put($"hsms/{HsmA}/root.key", "first");
        copies.CopyUsedKeys([First]);
        Put("regions/r/region.json");
        copies.DeleteUnused([]);
        Put("backups/damaged.backup");
        PutBackup("backups/one.backup", HsmA);

        copies.CopyKeysUsedIn(Layout.Backups, [First]);

        Assert.Equal("first", Text(copies.FileOf(HsmA)));
    }

    [Fact]
    public void Key_of_another_machine_is_stored_in_a_private_folder()
    {
        new RootKeyCopies(Layout).Add(HsmA, "foreign"u8.ToArray());

        Assert.Equal("foreign", Text(Layout.RootKeyCopy(HsmA)));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(Layout.BackupKeys));
    }
}
