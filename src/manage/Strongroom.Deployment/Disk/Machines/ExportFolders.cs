namespace Strongroom.Deployment.Disk.Machines;

/// <summary>The folders with copies of a member's records: the data of the temporary etcd, and the exported SQLite files.</summary>
internal static class ExportFolders
{
    /// <summary>Waits until no other process exports this member's records.</summary>
    public static IDisposable Lock(MemberFiles member) => FileLock.Take(Path.Combine(member.Folder, "reader.lock"));

    public static void Create(string folder) => Directory.CreateDirectory(folder, PrivateFile.OwnerOnlyDirectory);

    public static void Delete(string folder) => IfPresent.DeleteFolder(folder);
}
