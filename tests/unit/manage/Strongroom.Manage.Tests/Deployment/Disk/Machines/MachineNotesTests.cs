using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Machines;

namespace Strongroom.Manage.Tests.Deployment.Disk.Machines;

public sealed class MachineNotesTests : EmptyDeployment
{
    [Fact]
    public void Contact_time_changes_only_when_the_majority_was_reached()
    {
        var files = new MemberFiles(Layout, Deployed.Id);
        Directory.CreateDirectory(files.Folder);
        var notes = new MachineNotes(files);
        notes.WriteContact(new(1, 1), hasChanged: false, reached: null);
        Assert.Null(notes.ContactTime);

        notes.WriteContact(new(1, 1), hasChanged: false, Now);
        notes.WriteContact(new(1, 2), hasChanged: true, reached: null);

        Assert.Equal(Now, notes.ContactTime);
        Assert.Equal(new BackupPosition(1, 2), notes.ReadContact());
        notes.WriteContact(new(1, 3), hasChanged: true, Now.AddDays(1));
        Assert.Equal(Now.AddDays(1), notes.ContactTime);
    }

    [Fact]
    public void Damaged_notes_count_as_missing_and_are_replaced()
    {
        var files = new MemberFiles(Layout, Deployed.Id);
        var notes = new MachineNotes(files);
        Put(notes.MachinesFile, "[{");
        Put($"{files.Folder}/fork.json", "{");
        Assert.Empty(notes.ReadMachines());
        Assert.Null(notes.ReadFork());

        notes.WriteMachines([MachineFolder.Named('b')]);
        notes.WriteFork(new("1/9"));

        Assert.Equal("b", Assert.Single(notes.ReadMachines()).Name);
        Assert.Equal("1/9", notes.ReadFork()?.Head);
        notes.WriteFork(new("2/1"));
        Assert.Equal("2/1", notes.ReadFork()?.Head);
        notes.DeleteFork();
        Assert.Null(notes.ReadFork());
    }
}
