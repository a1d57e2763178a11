using Strongroom.HsmHost.AuditForwarding;
using Strongroom.HsmHost.Backups;
using Strongroom.HsmHost.Clusters;
using Strongroom.HsmHost.Connections;
using Strongroom.Metrics;

namespace Strongroom.HsmHost.Metrics;

/// <summary>Collects the metrics of an HSM, for /metrics and for <c>strongroom status</c>.</summary>
internal sealed class MetricsCollector(StateDirectory directory, ListenerCounters listener, Disks disks, TimeProvider clock)
{
    /// <summary>Returns the text of /metrics.</summary>
    /// <param name="cluster">The cluster. Null if there is none yet.</param>
    /// <param name="identity">The identity of the HSM. Null while the HSM is sealed.</param>
    /// <param name="receivers">The receivers of the audit log. Null without a cluster.</param>
    public async Task<string> TextAsync(HsmState state, OpenCluster? cluster, HardwareIdentity? identity, Receivers? receivers, CancellationToken cancel)
    {
        // Read the store first, so that the metrics after it include its newest record.
        Counter[] store = cluster is null
            ? []
            : [new("strongroom_store_away", await cluster.Module.FindStoreTroubleAsync(cancel) is null ? 0UL : 1UL, IsGauge: true)];
        return Text(state, cluster, identity, receivers, store);
    }

    /// <summary>Returns the metrics that <c>strongroom status</c> shows.</summary>
    public IEnumerable<Counter> Counters(HsmState state, OpenCluster? cluster) =>
        [
            new($"strongroom_info{{version=\"{Product.Version}\"}}", 1, IsGauge: true),
            IsUp(state),
            LastBackup(),
            .. HostReadings.Expiries(Vouching.ExpiriesOf(cluster?.Identity, null, cluster?.Module), clock.GetUtcNow()),
            .. HostReadings.Fullness(disks),
            .. cluster?.Module.ReadCounters() ?? [],
            .. listener.Read(),
        ];

    private string Text(HsmState state, OpenCluster? cluster, HardwareIdentity? identity, Receivers? receivers, Counter[] store) =>
        MetricsText.Render(
            [
                new(
                    $"strongroom_info{{cluster=\"{cluster?.Identity.Cluster.Value}\",hsm=\"{directory.Hsm.Hsm}\",zone=\"{directory.Hsm.Zone}\",version=\"{Product.Version}\"}}",
                    1,
                    IsGauge: true
                ),
                IsUp(state),
                new("strongroom_sealed", state == HsmState.Sealed ? 1UL : 0UL, IsGauge: true),
                new("strongroom_failed", state == HsmState.Failed ? 1UL : 0UL, IsGauge: true),
                .. store,
                LastBackup(),
                .. HostReadings.Expiries(Vouching.ExpiriesOf(cluster?.Identity, identity, cluster?.Module), clock.GetUtcNow()),
                .. HostReadings.Room(disks),
                .. HostReadings.Fullness(disks),
                .. cluster?.Module.ReadMetrics() ?? [],
                .. receivers?.Read() ?? [],
                .. listener.Read(),
            ],
            cluster?.Module.ReadLatencies() ?? [],
            MetricsHelp.Of
        );

    private Counter LastBackup() =>
        new("strongroom_last_backup_timestamp_seconds", (ulong)ClusterBackups.LastMade(directory).ToUnixTimeSeconds(), IsGauge: true);

    private static Counter IsUp(HsmState state) => new("strongroom_up", state is HsmState.Active or HsmState.Initialized ? 1UL : 0UL, IsGauge: true);
}
