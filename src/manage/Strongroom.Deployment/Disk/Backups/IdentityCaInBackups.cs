using Strongroom.Deployment.Disk.Setup;
using Strongroom.Wire;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>Backups with settings also contain the <see cref="IdentityCaId"/>, so that a restore from a file notices other CAs before the acceptance.</summary>
internal sealed class IdentityCaInBackups(Layout layout, DeployedCluster cluster)
{
    private const string NameInBackup = $"{RepositoriesInBackups.Folder}/identity-ca";

    /// <summary>Returns null if the backup has no id, or if its settings are already installed.</summary>
    public string? ReadRestored() => IfPresent.ReadText(Path.Combine(new RepositoriesInBackups(layout, cluster).RestoreFolder, NameInBackup));

    public WireBackupFile[] SaveForBackup()
    {
        if (IdentityCaId.OfCluster(layout, cluster.Cluster) is not { } id)
        {
            return [];
        }

        var saved = Path.Combine(layout.Clusters, cluster.Cluster, "identity-ca");
        try
        {
            PrivateFile.WriteIfChanged(saved, id);
            return [new(NameInBackup, saved)];
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or RefusalException)
        {
            // A full disk must not prevent the backup of the keys.
            return [];
        }
    }
}
