using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Kms;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Store.Etcd;

namespace Strongroom.ServiceHost.KmsHosting;

/// <summary>Configures the KMS server from the deployment's files.</summary>
internal sealed class KmsConfiguration(Layout layout, ControlPlaneClient control)
{
    /// <summary>Returns what the KMS needs to serve. Returns null if the deployment has no KMS or no endpoint.</summary>
    public async Task<KmsSetup?> ReadAsync(CancellationToken cancel)
    {
        var files = new KmsFiles(layout);
        if (files.Read() is not { } record || !new EndpointFiles(layout).Exist)
        {
            return null;
        }

        var hsms = await ClusterAccess.AskAsync(control, record.Cluster, cancel);
        var place = await control.AskAsync(ControlRequests.PlaceKms, cancel);
        record = record.WithFiles(new LentFiles(layout).Find);

        // Short calls are fastest on few connections, because more of them are sent together. Asymmetric keys need a connection for each core.
        var client = hsms with
        {
            InstanceKey = files.InstanceKey(),
            Application = "strongroom-kms",
            Zone = place.Zone,
            ListInterval = TimeSpan.FromSeconds(1),
            Connections = Math.Max(1, Environment.ProcessorCount / 4),
            AsymmetricKmsConnections = Math.Min(16, Environment.ProcessorCount),

            // An election in etcd takes less than 2 s. If no HSM reaches the store by then, this machine is cut off, so the call fails.
            CatchUpWithin = record.IsShared ? TimeSpan.FromSeconds(2) : null,

            // An HSM that is cut off also refuses new connections. Fail early, so the caller can try elsewhere.
            ReachWithin = record.IsShared ? TimeSpan.FromSeconds(8) : hsms.ReachWithin,
        };
        return new KmsSetup(files.Folder, client)
        {
            Clusters = new DeployedClusters(layout, control),
            Shared = place.Store is { } store ? new SharedRecords(new EtcdStoreKind(place.MembersFile, place.GateSocket), store) : null,
            FirstInstanceKey = files.FirstInstanceKey(),
            AnchorCopy = place.Store is not null ? null : files.AnchorCopy,
            Identity = files,
            Machine = new ServersMachine(control, record.Server),
            TakesSeeds = place.IsForTests ? async cancelSeeding => (await control.AskAsync(ControlRequests.PlaceKms, cancelSeeding)).IsForTests : null,
            Quotas = record.Quotas ?? [],
            AttestationAuthorities = record.AttestationAuthorities,
            Proxies = ProxiesOf(record),
        };
    }

    internal static ProxyNetwork ProxiesOf(KmsRecord kms) =>
        new((kms.ProxyAddresses ?? []).ToDictionary(host => host.Key, host => System.Net.IPEndPoint.Parse(host.Value)), kms.ProxyAuthorities)
        {
            Client = kms is { ProxyClientCertificate: { } certificate, ProxyClientKey: { } key } ? (certificate, key) : null,
            AnswerWithin = kms.ProxyTimeoutMs is { } limit ? TimeSpan.FromMilliseconds(limit) : ProxyNetwork.Default.AnswerWithin,
        };
}
