using System.Globalization;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>DIR/backups: the backups that commands have made without a region. They never expire.</summary>
internal sealed class ManualBackupFolder(Layout layout)
{
    public string[] List() => IfPresent.ListFiles(layout.Backups, "*.backup");

    /// <param name="isTemporary">Whether the caller deletes the file again. It then gets a name that no other backup has.</param>
    public string PrepareBackupPath(string cluster, DateTimeOffset now, bool isTemporary)
    {
        Directory.CreateDirectory(layout.Backups, PrivateFile.OwnerOnlyDirectory);
        var suffix = isTemporary ? $"-{Guid.NewGuid():N}" : "";
        return Path.Combine(layout.Backups, string.Create(CultureInfo.InvariantCulture, $"{cluster}-{now:yyyyMMdd'T'HHmmss'Z'}{suffix}.backup"));
    }
}
