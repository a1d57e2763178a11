using System.Globalization;
using Strongroom.Aws.Identities;
using Strongroom.Client;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Deployment.Servers.Starting;

/// <summary>Tells a KMS server about its machine, from DIR and from the HSMs that run there.</summary>
internal sealed class KmsMachine(Layout layout, DeployedCluster cluster)
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(2),
        RetryAfter = TimeSpan.FromSeconds(15);

    private readonly ClusterControl _clusters = new(layout);

    // Only the KMS's loop for the import uses these.
    private (long When, string Cause)? _failure;
    private bool _isBackedUp;

    public string Cluster => cluster.Cluster;

    public bool HasOtherMachines => KnownCluster.ElsewhereOf(layout, _clusters.Hsms(cluster)) is not [];

    public async Task<string[]?> ListServersAsync(CancellationToken cancel)
    {
        foreach (var hsm in _clusters.Hsms(cluster))
        {
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            deadline.CancelAfter(AnswerWithin);
            try
            {
                var counters = (await _clusters.DescribeHsmAsync(hsm, deadline.Token)).Counters;
                if (counters.Select(counter => LaggingKmsServers.ServerOf(counter.Name)).OfType<string>().ToArray() is [_, ..] servers)
                {
                    return servers;
                }
            }
            catch (Exception silent)
                when (silent is HsmUnreachableException or HsmRefusedException or OperationCanceledException && !cancel.IsCancellationRequested)
            {
                // Another HSM of this machine may answer.
            }
        }

        return null;
    }

    public async Task<string?> BackUpAsync(CancellationToken cancel)
    {
        var earlier = new EarlierFiles(layout);
        if (!earlier.Exist)
        {
            return null;
        }

        if (_failure is var (when, cause) && TimeProvider.System.GetElapsedTime(when) < RetryAfter)
        {
            return cause;
        }

        try
        {
            if (!_isBackedUp)
            {
                Directory.CreateDirectory(layout.Backups, PrivateFile.OwnerOnlyDirectory);
                var name = string.Create(CultureInfo.InvariantCulture, $"{cluster.Cluster}-{DateTime.UtcNow:yyyyMMdd'T'HHmmss'Z'}-before-import.backup");
                var file = Path.Combine(layout.Backups, name);
                var made = await new ClusterBackup(layout, _clusters).WriteAsync(cluster, file, withKms: true, report: null, cancel);
                _isBackedUp = true;
                made.ToPosition().Record(layout, file);
            }

            // From now on, only the backup leads back. If release 0.1 ran with these files again, each release would miss the other one's changes.
            new EndpointFiles(layout).Records.Update(local => local);
            earlier.Retire();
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
