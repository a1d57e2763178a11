using Strongroom.Client;
using Strongroom.Deployment.Clusters;

namespace Strongroom.Deployment.Servers.Kms.Enrolling;

/// <summary>Tells a KMS server about its machine, from DIR and from the HSMs that run there.</summary>
internal sealed class KmsMachine(Layout layout, DeployedCluster cluster)
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(2);

    private readonly ClusterControl _clusters = new(layout);

    public string Cluster => cluster.Cluster;

    public bool HasOtherMachines => KnownCluster.FindRemoteHsms(layout, _clusters.Hsms(cluster)) is not [];

    /// <summary>Returns the KMS servers that the first answering HSM of this machine knows. Null if none names any.</summary>
    public async Task<string[]?> ListServersAsync(CancellationToken cancel)
    {
        foreach (var hsm in _clusters.Hsms(cluster))
        {
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            deadline.CancelAfter(AnswerWithin);
            try
            {
                var servers = (await _clusters.ReportAsync(hsm, deadline.Token)).Module.KmsLagSeconds.Keys;
                if (servers.Count > 0)
                {
                    return [.. servers];
                }
            }
            catch (Exception failed)
                when (failed is HsmUnreachableException or HsmRefusedException or OperationCanceledException && !cancel.IsCancellationRequested)
            {
                // Another HSM of this machine may answer.
            }
        }

        return null;
    }
}
