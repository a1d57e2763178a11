using System.Text;
using Strongroom.Aws;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Kms;
using Strongroom.Wire;
using Strongroom.Xks;

namespace Strongroom.ServiceHost.Development;

/// <summary>Deletes the keys and users of a running deployment, and keeps its cluster. Create it while the deployment is new.</summary>
internal sealed class QuickReset(Layout layout, DeployedCluster cluster, KmsServer kms, string pin) : IAsyncDisposable
{
    private readonly DeploymentRecords _records = new EndpointFiles(layout).Records;
    private readonly IdentityRecord _initialIdentities = new EndpointFiles(layout).Identities.Read().Record;
    private HsmClient? _hsm;

    /// <returns>False if the deployment has changes that this class can't undo. Then it must be created again.</returns>
    public async Task<bool> TryAsync(CancellationToken cancel)
    {
        try
        {
            if (
                DeploymentFile.Read(layout).Hsms.Length != 1
                || _records.Read().All(XksStore.Kind).Any()
                || _records.Read().All(ServiceSettings.Kind).Any()
                || !await kms.TryResetAsync(cancel)
            )
            {
                return false;
            }

            _hsm ??= await new ClusterControl(layout).ConnectAsync(cluster, cancel);
            await _hsm.CallAsync<ResetClusterRequest, ResetClusterReply>(new(Encoding.UTF8.GetBytes(pin)), cancel);
            await ResetIdentitiesAsync(cancel);
            return true;
        }
        catch (Exception failed) when (failed is HsmRefusedException or HsmUnreachableException or AwsException or IdentityException or RefusalException)
        {
            return false;
        }
    }

    public ValueTask DisposeAsync() => _hsm?.DisposeAsync() ?? default;

    // Commits directly if possible, because _records.Change waits 30 ms for the servers of other processes.
    private async Task ResetIdentitiesAsync(CancellationToken cancel)
    {
        var version = _records.Local.Version;
        var current = _records.Read();
        var writes = current.WritesTo(current.WithIdentities(_initialIdentities));
        if (writes is not [] && (await _records.Keeper!.CommitAsync(version, writes, cancel)).Outcome != CommitOutcome.Committed)
        {
            _records.Change(all => all.WithIdentities(_initialIdentities));
        }
    }
}
