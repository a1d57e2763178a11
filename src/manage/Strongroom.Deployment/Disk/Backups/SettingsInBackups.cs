using System.Text.Json;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Wire;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>Backups contain the <see cref="InheritedSettings"/>, so that a restored HSM logs and forwards as the lost one did.</summary>
public sealed class SettingsInBackups(Layout layout, DeployedCluster cluster)
{
    // An HSM restores the files of this folder even without the KMS.
    private const string NameInBackup = $"{RepositoriesInBackups.Folder}/hsm-settings.json";

    private readonly string _saved = Path.Combine(layout.Clusters, cluster.Cluster, "hsm-settings.json");
    private readonly string _restored = Path.Combine(new RepositoriesInBackups(layout, cluster).RestoreFolder, NameInBackup);

    /// <summary>Whether a backup of this deployment has contained settings.</summary>
    public bool AreSaved => File.Exists(_saved);

    /// <summary>Gives the restored settings to the cluster's HSM. It uses them as soon as admins accept the store.</summary>
    /// <returns>Whether the backup has settings.</returns>
    public bool Install()
    {
        if (!File.Exists(_restored))
        {
            return false;
        }

        var settings = JsonSerializer.Deserialize(File.ReadAllText(_restored), InheritedSettingsJson.Default.InheritedSettings)!;
        foreach (var hsm in DeploymentFile.Read(layout).Hsms.Where(hsm => hsm.Cluster == cluster.Cluster))
        {
            settings.WriteToHsm(layout, hsm.Id);
        }

        return true;
    }

    /// <summary>Saves the HSMs' settings for a backup. Returns that file, or none if all are defaults.</summary>
    internal WireBackupFile[] SaveForBackup()
    {
        try
        {
            var settings = InheritedSettings.Of(layout, cluster, except: "");
            if (settings.Json == "{}")
            {
                return [];
            }

            PrivateFile.WriteIfChanged(_saved, JsonSerializer.Serialize(settings, InheritedSettingsJson.Default.InheritedSettings));
        }
        catch (Exception failed)
            when (failed is RefusalException or IOException or UnauthorizedAccessException or InvalidOperationException or ArgumentException)
        {
            // A mistake in hsm.json or a full disk must not prevent the backup of the keys.
            // The backup then gets the settings that were saved for the previous backup.
        }

        return AreSaved ? [new(NameInBackup, _saved)] : [];
    }
}
