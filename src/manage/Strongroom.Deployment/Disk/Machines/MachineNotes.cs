using System.Text.Json;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Machines;

namespace Strongroom.Deployment.Disk.Machines;

/// <summary>What this machine has last seen of its cluster. The files are in DIR/clusters/CLUSTER/machine.</summary>
internal sealed class MachineNotes(MemberFiles files)
{
    /// <summary>When a majority of etcd last answered, by this machine's clock. Null if it is not known.</summary>
    public DateTimeOffset? ContactTime => File.GetLastWriteTimeUtc(ContactFile) > DateTime.UnixEpoch ? File.GetLastWriteTimeUtc(ContactFile) : null;

    public string MachinesFile => Path.Combine(files.Folder, "machines.json");

    private string ForkFile => Path.Combine(files.Folder, "fork.json");

    private string ContactFile => Path.Combine(files.Folder, "last-contact");

    // Returns no machines if the file is missing or damaged. The servers then write it again.
    public Machine[] ReadMachines() => IfPresent.ReadJsonIfValid(MachinesFile, MachineJson.Default.MachineArray) ?? [];

    public void WriteMachines(Machine[] machines) =>
        PrivateFile.WriteIfChanged(MachinesFile, JsonSerializer.Serialize(machines, MachineJson.Default.MachineArray));

    public ForkReport? ReadFork() => IfPresent.ReadJsonIfValid(ForkFile, MachineJson.Default.ForkReport);

    public void WriteFork(ForkReport report)
    {
        if (report != ReadFork())
        {
            PrivateFile.Write(ForkFile, JsonSerializer.Serialize(report, MachineJson.Default.ForkReport));
        }
    }

    public void DeleteFork() => File.Delete(ForkFile);

    public BackupPosition? ReadContact() => BackupPosition.Read(ContactFile);

    /// <summary>Records a position. If the position has not changed, only the file's date is updated.</summary>
    /// <param name="reached">The new <see cref="ContactTime"/>. Null keeps the earlier one.</param>
    public void WriteContact(BackupPosition position, bool hasChanged, DateTimeOffset? reached)
    {
        var contactTime = (reached ?? ContactTime ?? DateTimeOffset.UnixEpoch).UtcDateTime;
        if (hasChanged || !File.Exists(ContactFile))
        {
            // Set the date before the rename. Otherwise, a crash could leave the current time as the contact time.
            var draft = ContactFile + ".next";
            position.Write(draft);
            File.SetLastWriteTimeUtc(draft, contactTime);
            File.Move(draft, ContactFile, overwrite: true);
            return;
        }

        File.SetLastWriteTimeUtc(ContactFile, contactTime);
    }
}
