using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Creation;

/// <summary>The file of a backup. The properties have the meaning of those of <see cref="Catalog.BackupEntry"/>.</summary>
/// <param name="Hsm">The HSM that wrote its content.</param>
public readonly record struct WrittenBackup(string Hsm, long Bytes)
{
    public BackupPosition? Position { get; init; }

    public bool HasKms { get; init; }

    public string? KmsFault { get; init; }
}
