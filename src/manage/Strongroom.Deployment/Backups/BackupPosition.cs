using System.Globalization;

namespace Strongroom.Deployment.Backups;

/// <summary>
/// The newest commit in a backup. The backup's file has it only in encrypted form. So DIR/backup-positions records it for each backup that a command makes, in
/// case somebody copies the file into a region's folder later.
/// </summary>
public sealed record BackupPosition(ulong Epoch, ulong Sequence)
{
    /// <returns>Null if no command of this deployment has made the backup.</returns>
    public static BackupPosition? Find(Layout layout, string backup) =>
        FileFor(layout, backup) is var file
        && File.Exists(file)
        && File.ReadAllText(file).Trim().Split(' ') is [var first, var second]
        && ulong.TryParse(first, CultureInfo.InvariantCulture, out var epoch)
        && ulong.TryParse(second, CultureInfo.InvariantCulture, out var sequence)
            ? new(epoch, sequence)
            : null;

    public void Record(Layout layout, string backup)
    {
        var file = FileFor(layout, backup);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!, PrivateFile.OwnerOnlyDirectory);
        PrivateFile.Write(file, string.Create(CultureInfo.InvariantCulture, $"{Epoch} {Sequence}\n"));
    }

    private static string FileFor(Layout layout, string backup) => Path.Combine(layout.Root, "backup-positions", BackupFingerprint.Of(backup));
}
