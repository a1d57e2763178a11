using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Deployment.Servers.Kms.Enrolling;

namespace Strongroom.Deployment.Servers.ControlPlane;

/// <summary>Answers the servers' questions about this machine's clusters.</summary>
/// <param name="gate">Null if the servers run as the owner, and so can read the key for etcd.</param>
public sealed class ClusterAnswers(Layout layout, TimeProvider time, KmsGate? gate = null)
{
    private readonly ClusterControl _clusters = new(layout);
    private volatile KmsMachine? _machine;

    private KmsMachine Machine => _machine ?? throw new RefusalException("The KMS has not started.");

    public void AddTo(ControlAnswers answers)
    {
        answers.Add(ControlRequests.ReachCluster, (id, cancel) => ClusterAccess.ReadAsync(layout, id, cancel));
        answers.Add(ControlRequests.ReadClientCertificate, id => ClusterAccess.ReadClientCertificate(layout, id));
        answers.Add(ControlRequests.DescribeCluster, DescribeAsync);
        answers.Add(ControlRequests.PlaceKms, _ => PlaceKms());
        answers.Add(ControlRequests.HasOtherMachines, _ => Machine.HasOtherMachines);
        answers.Add(ControlRequests.ListKmsServers, (_, cancel) => Machine.ListServersAsync(cancel));
        answers.Add(ControlRequests.OwnsClusters, account => ApiFile.ReadFrom(layout).Clusters.Any(entry => !entry.IsAdopted && entry.Account == account));
        answers.Add(ControlRequests.ReadLoad, (_, cancel) => ReadLoadAsync(cancel));
    }

    // Returns null for an unknown cluster. One that is only listed, but not deployed here, counts as inactive.
    private async Task<ClusterZones?> DescribeAsync(string id, CancellationToken cancel)
    {
        if (DeploymentFile.Read(layout).Clusters.FirstOrDefault(entry => entry.Cluster == id) is not { } cluster)
        {
            return ListedClusters.Contains(layout, id) ? new(IsActive: false, []) : null;
        }

        return await new ServingZones(layout, cluster).FindAsync(cancel);
    }

    private KmsPlace PlaceKms()
    {
        var kms = new KmsFiles(layout).Require();
        var cluster = _clusters.Find(kms.Cluster);
        if (_machine?.Cluster != cluster.Cluster)
        {
            _machine = new KmsMachine(layout, cluster);
        }

        var (store, members) = kms.IsShared ? new ClusterStore(layout, cluster).FollowedKmsLocation : default;
        var membersFile = members is null ? null : new LentFiles(layout).Lend(members);
        var isForTests = KmsSeeding.IsForTests(layout, kms);
        var onlyZone = _clusters.Hsms(cluster).Select(hsm => hsm.Zone).Distinct().ToArray() is [var zone] ? zone : null;
        var gateSocket = store is null ? null : gate?.Open(cluster, store);
        return new(store, membersFile, isForTests, onlyZone, gateSocket);
    }

    private async Task<HsmLoad[]> ReadLoadAsync(CancellationToken cancel) =>
        [
            .. from hsm in (await new StatusReader(layout, time).ReadHsmsAsync(cancel)).Hsms
            where hsm.Operations is not null
            select new HsmLoad(hsm.Hsm, hsm.Report.Module.Operations, hsm.UptimeSeconds),
        ];
}
