using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Forks;

namespace Strongroom.Deployment.Disk.Machines;

/// <summary>The files that a recovery from one machine needs and writes.</summary>
internal static class RecoveryFiles
{
    public static string ExportFolder(MachineList list) => Path.Combine(list.Files.Folder, "recovered");

    public static bool HasMemberDatabase(MachineList list) => File.Exists(list.Data.Database);

    public static bool HasClusterRecords(StorePair export) => File.Exists(export.Cluster);

    /// <summary>Makes the HSM treat its store as a restored backup when it next opens it.</summary>
    public static void MarkHsm(Layout layout, HsmRecord hsm) => PrivateFile.Write(Path.Combine(layout.Hsm(hsm.Id), HsmPlace.RecoveryFileName), "");
}
