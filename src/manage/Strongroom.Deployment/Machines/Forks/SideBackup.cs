using System.Globalization;
using Strongroom.Client;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Machines;

namespace Strongroom.Deployment.Machines.Forks;

/// <summary>Keeps one side of a fork as a backup in DIR/backups. It never goes to the repository, where a restore could take it for the newest one.</summary>
internal sealed class SideBackup(Layout layout, DeployedCluster cluster)
{
    /// <summary>Writes the backup unless it exists, and returns its file name. Needs an unsealed HSM.</summary>
    /// <param name="name">Names the side in the file's name.</param>
    public async Task<string> WriteAsync(StorePair side, string name, CancellationToken cancel)
    {
        var fingerprint = await SideComparison.FingerprintAsync(side, cancel);
        var backup = string.Create(CultureInfo.InvariantCulture, $"{cluster.Cluster}{BackupFile.ForkInfix}{name}-{fingerprint:x8}.backup");
        var files = new SideBackupFiles(layout);
        if (files.Has(backup))
        {
            return backup;
        }

        var file = files.PathOf(backup);
        var clusters = new ClusterControl(layout);
        var hsm = clusters.Hsms(cluster)[0];
        new RootKeyCopies(layout).CopyKeys([hsm]);
        files.CreateFolder();
        await using var control = new ControlClient(clusters.ControlSocket(hsm));
        var kmsLocation = (await side.ReadHeadsAsync(cancel)).Kms.IsRealCommit ? side.Kms : "";
        await new KmsInBackups(layout).WriteAsync(
            cluster,
            withKms: kmsLocation != "",
            file,
            parts => control.BackupCopyAsync(new(file, side.Cluster, kmsLocation, parts?.Files ?? []), cancel),
            cancel
        );

        return backup;
    }
}
