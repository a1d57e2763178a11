namespace Strongroom.Deployment.Disk.Machines;

/// <summary>The backups of a fork's sides in DIR/backups. Each is identified by the name of its file.</summary>
internal sealed class SideBackupFiles(Layout layout)
{
    /// <summary>The name of the file in DIR/backups that lists the differences.</summary>
    public static string DifferencesFileOf(string ownBackup) => Path.ChangeExtension(ownBackup, ".txt");

    public string PathOf(string backup) => Path.Combine(layout.Backups, backup);

    public bool Has(string backup) => File.Exists(PathOf(backup));

    public void CreateFolder() => Directory.CreateDirectory(layout.Backups, PrivateFile.OwnerOnlyDirectory);

    public void WriteDifferences(string ownBackup, string list) => PrivateFile.Write(PathOf(DifferencesFileOf(ownBackup)), list);

    public void Delete(string backup) => File.Delete(PathOf(backup));
}
