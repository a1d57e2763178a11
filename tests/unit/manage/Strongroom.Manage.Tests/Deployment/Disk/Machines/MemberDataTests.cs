using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Processes;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Disk.Processes;

namespace Strongroom.Manage.Tests.Deployment.Disk.Machines;

public sealed class MemberDataTests : EmptyDeployment
{
    [Theory]
    [InlineData("snap/db", true)]
    [InlineData("db-at-start", true)]
    [InlineData("suspended", true)]
    [InlineData("other", false)]
    public void SetAside_keeps_any_data_that_may_be_the_only_copy(string file, bool isKept)
    {
        var files = new MemberFiles(Layout, Deployed.Id);
        Put($"{files.DataFolderOf("store")}/member/{file}");
        files.SetLearnerMarker(true);

        var aside = new MemberData(files, "store").SetAside(Now);

        Assert.Equal(isKept, aside is not null && Has($"{aside}/member/{file}"));
        Assert.Equal(!isKept, files.CanStart("store"));
    }

    [Fact]
    public async Task CopyAtStart_keeps_an_earlier_copy()
    {
        var data = new MemberData(new MemberFiles(Layout, Deployed.Id), "store");
        Put(data.Database, "present");
        Put(data.DatabaseAtStart, "earlier");

        await data.CopyAtStartAsync(Cancel);

        Assert.Equal(["present", "earlier"], data.Databases.Select(Text));
        data.DeleteCopyAtStart();
        Assert.Equal(data.Database, Assert.Single(data.Databases));
    }

    [Fact]
    public void Copy_is_refused_when_the_disk_has_no_room_for_four_databases()
    {
        var data = new MemberData(new MemberFiles(Layout, Deployed.Id), "store");
        data.RequireRoomForCopy(Put(data.Database));

        // The file is sparse, and takes no room.
        using (var database = File.OpenWrite(data.Database))
        {
            database.SetLength(new DriveInfo(Layout.Root).AvailableFreeSpace / 2);
        }

        Refused("Make room", () => data.RequireRoomForCopy(data.Database));
    }

    [Fact]
    public async Task Suspension_lasts_until_Resume_and_a_missing_database_is_not_copied()
    {
        var data = new MemberData(new MemberFiles(Layout, Deployed.Id), "store");
        Directory.CreateDirectory(Path.GetDirectoryName(data.Database)!);

        data.Suspend();
        await data.CopyAtStartAsync(Cancel);
        Assert.Equal((true, false), (data.IsSuspended, data.HasCopyAtStart));

        data.Resume();
        Assert.False(data.IsSuspended);
    }

    [Fact]
    public async Task CopyAtStart_copies_the_database_and_leaves_no_draft()
    {
        Assert.SkipUnless(new DriveInfo(Layout.Root).AvailableFreeSpace > 600L << 20, "The temporary folder has little room.");
        var data = new MemberData(new MemberFiles(Layout, Deployed.Id), "store");
        Put(data.Database, "records");

        await data.CopyAtStartAsync(new CancellationToken(canceled: true));
        Assert.Equal("snap", Names(Path.GetDirectoryName(data.DatabaseAtStart)!));

        await data.CopyAtStartAsync(Cancel);
        Assert.Equal("records", Text(data.DatabaseAtStart));
    }

    [Fact]
    public async Task Failed_copy_does_not_keep_the_member_from_starting()
    {
        var data = new MemberData(new MemberFiles(Layout, Deployed.Id), "store");
        Put(data.Database, "records");
        Directory.CreateDirectory(data.DatabaseAtStart + ".new");
        await data.CopyAtStartAsync(Cancel);

        Directory.Move(data.DatabaseAtStart + ".new", data.DatabaseAtStart);
        await data.CopyAtStartAsync(Cancel);

        Assert.False(data.HasCopyAtStart || Has(data.DatabaseAtStart + ".new"));
    }

    [Fact]
    public void SetAside_names_the_folder_by_the_time_and_takes_it_from_the_user_of_etcd()
    {
        var files = new MemberFiles(Layout, Deployed.Id);
        var data = new MemberData(files, "store");
        Put(data.Database);
        File.SetUnixFileMode(files.DataFolderOf("store"), PrivateFile.OwnerOnlyDirectory);
        if (SharedFolder.CanShare(files.Folder))
        {
            SharedFolder.Share(files.DataFolderOf("store"), UnixUser.Own, Guest.Id, canWrite: true);
        }

        var aside = data.SetAside(Now.AddHours(13).AddMinutes(2).AddSeconds(3))!;

        Assert.Equal($"{files.Folder}/old-data-20300101T130203Z", aside);
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(aside));
    }
}
