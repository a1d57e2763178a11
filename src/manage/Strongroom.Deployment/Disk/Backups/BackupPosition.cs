using System.Globalization;
using System.Text.Json.Serialization;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>
/// The newest commit in a backup. The backup's file has it only in encrypted form. So DIR/backup-positions records it for each backup that a command makes, in
/// case somebody copies the file into a region's folder later.
/// </summary>
/// <param name="KmsSequence">Null without the KMS, and for backups of release 0.1.</param>
public sealed record BackupPosition(ulong Epoch, ulong Sequence, ulong? KmsSequence = null)
{
    /// <summary>How many keys of that state the HSM could not decrypt. Only an earlier backup can bring them back.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ulong UnusableKeys { get; init; }

    /// <summary>Orders the states of one cluster from the oldest to the newest. To choose between backups, use <c>BackupOrder</c>.</summary>
    public static (ulong, ulong, ulong) GetSortKey(BackupPosition? position) => (position?.Epoch ?? 0, position?.Sequence ?? 0, position?.KmsSequence ?? 0);

    /// <summary>The same heads in a form that the cluster's HSMs can authenticate, in Base64. Null for backups of releases before 0.10.0.</summary>
    public string? Proof { get; init; }

    /// <summary>The cluster's head with the HSM's signature, for HSMs of earlier epochs, in Base64. Null for backups of releases before 0.11.0.</summary>
    public string? Signature { get; init; }

    /// <returns>Null if no command of this deployment has made the backup.</returns>
    public static BackupPosition? Find(Layout layout, string backup) => Read(FileFor(layout, backup));

    /// <returns>Null if the file is missing or damaged.</returns>
    internal static BackupPosition? Read(string file)
    {
        var words = IfPresent.ReadText(file)?.Trim().Split(' ') ?? [];
        if (NumberAt(0) is not { } epoch || NumberAt(1) is not { } sequence)
        {
            return null;
        }

        return new(epoch, sequence, KmsSequence: NumberAt(2))
        {
            UnusableKeys = NumberAt(3) ?? 0,
            Proof = words.ElementAtOrDefault(4),
            Signature = words.ElementAtOrDefault(5),
        };

        ulong? NumberAt(int index) => ulong.TryParse(words.ElementAtOrDefault(index), CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    public void Record(Layout layout, string backup)
    {
        var file = FileFor(layout, backup);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!, PrivateFile.OwnerOnlyDirectory);
        Write(file);
    }

    internal void Write(string file) =>
        PrivateFile.Write(file, string.Create(CultureInfo.InvariantCulture, $"{Epoch} {Sequence} {KmsSequence} {UnusableKeys} {Proof} {Signature}\n"));

    private static string FileFor(Layout layout, string backup) => Path.Combine(layout.Root, "backup-positions", BackupFingerprint.Of(backup));
}
