using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Creation;

/// <summary>A backup that a command has written to a region's folder.</summary>
/// <param name="File">The content of its first line.</param>
/// <param name="Written">When it was written, UTC.</param>
public sealed record FoundBackup(string Backup, string Region, BackupFile File, long Bytes, DateTimeOffset Written)
{
    /// <summary>Its newest commit. Null if that is not known.</summary>
    public BackupPosition? Position { get; init; }
}
