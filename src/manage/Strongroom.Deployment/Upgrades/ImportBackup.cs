using System.Globalization;
using Strongroom.Aws.Identities;
using Strongroom.Client;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Deployment.Upgrades;

/// <summary>Makes the last backup that release 0.1 can restore, and then retires that release's files. Only the KMS's loop for the import calls it.</summary>
internal sealed class ImportBackup(Layout layout)
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(15);

    private (long When, string Cause)? _failure;
    private bool _isBackedUp;

    /// <summary>Returns null if the import can begin, or else why the backup failed.</summary>
    public async Task<string?> RunAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        var earlierFiles = new EarlierFiles(layout);
        if (!earlierFiles.Exist)
        {
            return null;
        }

        if (_failure is { } failure && TimeProvider.System.GetElapsedTime(failure.When) < RetryAfter)
        {
            return failure.Cause;
        }

        try
        {
            if (!_isBackedUp)
            {
                Directory.CreateDirectory(layout.Backups, PrivateFile.OwnerOnlyDirectory);
                var name = string.Create(CultureInfo.InvariantCulture, $"{cluster.Cluster}-{DateTime.UtcNow:yyyyMMdd'T'HHmmss'Z'}-before-import.backup");
                var file = Path.Combine(layout.Backups, name);
                var backup = await new ClusterBackup(layout, new ClusterControl(layout)).WriteAsync(cluster, file, withKms: true, report: null, cancel);
                _isBackedUp = true;
                backup.ToPosition().Record(layout, file);
            }

            // Retire the files, so that a downgrade needs the backup. Otherwise release 0.1 would use the files,
            // this release would use the records, and each would miss the other's changes.
            new EndpointFiles(layout).Records.Update(local => local); // Saves the old files' content as records.
            earlierFiles.Retire();
            return null;
        }
        catch (Exception failed)
            when (failed
                    is RefusalException
                        or HsmRefusedException
                        or HsmUnreachableException
                        or IdentityException
                        or IOException
                        or UnauthorizedAccessException
            )
        {
            _failure = (TimeProvider.System.GetTimestamp(), failed.Message);
            return failed.Message;
        }
    }
}
