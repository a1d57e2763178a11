using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Procedures;

namespace Strongroom.Manage.Tests.Deployment.Machines;

public sealed class InterruptedMoveTests
{
    [Theory]
    [InlineData("machine set-address", false, true)]
    [InlineData("machine set-address", true, false)]
    [InlineData("join", false, false)]
    public void Move_is_interrupted_when_a_readable_journal_has_it_and_its_command_has_ended(string command, bool isRunning, bool expected)
    {
        using var machine = new MachineFolder();
        var entry = new JournalEntry(command, MachineFolder.ClusterName, [], "step") { Process = isRunning ? ProcessMark.Current : null };
        new Journal(machine.Layout).Change(command, entry.Cluster, _ => entry);
        Assert.Equal(expected, InterruptedMove.Exists(machine.Layout));

        File.WriteAllText(Path.Combine(machine.Layout.Root, "journal.json"), "null");
        Assert.False(InterruptedMove.Exists(machine.Layout));
    }
}
