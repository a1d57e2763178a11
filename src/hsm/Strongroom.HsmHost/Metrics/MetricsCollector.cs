using Strongroom.HsmHost.AuditForwarding;
using Strongroom.HsmHost.Backups;
using Strongroom.HsmHost.Clusters;
using Strongroom.HsmHost.Connections;
using Strongroom.Metrics;

namespace Strongroom.HsmHost.Metrics;

/// <summary>Collects the metrics of an HSM, for /metrics and for <c>strongroom status</c>.</summary>
internal sealed class MetricsCollector(StateDirectory directory, ListenerCounters listener, Disks disks, TimeProvider clock)
{
    /// <summary>Without a cluster, cluster and receivers are null. While sealed, the identity is null.</summary>
    public async Task<string> TextAsync(HsmState state, OpenCluster? cluster, HardwareIdentity? identity, Receivers? receivers, CancellationToken cancel)
    {
        // Read the store first, so that the metrics after it include its newest record.
        var isStoreAway = cluster is not null && await cluster.Module.FindStoreTroubleAsync(cancel) is not null;
        var labels = $"cluster=\"{cluster?.Identity.Cluster.Value}\",hsm=\"{directory.Hsm.Hsm}\",zone=\"{directory.Hsm.Zone}\",version=\"{Product.Version}\"";
        Counter[] all =
        [
            new($"strongroom_info{{{labels}}}", 1, IsGauge: true),
            IsUp(state),
            new("strongroom_sealed", state == HsmState.Sealed ? 1UL : 0UL, IsGauge: true),
            new("strongroom_failed", state == HsmState.Failed ? 1UL : 0UL, IsGauge: true),
            .. Gauge("strongroom_store_away", cluster is null ? null : Convert.ToUInt64(isStoreAway)),
            LastBackup(),
            .. HostReadings.Expiries(Vouching.ExpiriesOf(cluster?.Identity, identity, cluster?.Module), clock.GetUtcNow()),
            .. HostReadings.Room(disks),
            .. HostReadings.Fullness(disks, disks.Full()),
            .. cluster?.Module.ReadMetrics() ?? [],
            .. receivers?.Read() ?? [],
            .. listener.Read(),
        ];
        return MetricsText.Render(all, cluster?.Module.ReadLatencies() ?? [], MetricsHelp.Of);
    }

    /// <summary>Returns the metrics that DescribeHsm and <c>strongroom status --json</c> show.</summary>
    public IEnumerable<Counter> Counters(HsmReport report, OpenCluster? cluster, Receivers? receivers)
    {
        Counter[] all =
        [
            new($"strongroom_info{{version=\"{Product.Version}\"}}", 1, IsGauge: true),
            IsUp((HsmState)report.State),
            LastBackup(),
            .. HostReadings.Expiries(Vouching.ExpiriesOf(cluster?.Identity, identity: null, cluster?.Module), clock.GetUtcNow()),
            .. HostReadings.Fullness(disks, report.FullDisks),
            .. cluster?.Module.ReadCounters() ?? [],
            .. listener.Read(),
            .. Gauge("strongroom_copied_records", report.CopiedRecords),
            .. Gauge("strongroom_backup_unusable_keys", report.UnusableKeys),
            .. Gauge("strongroom_last_change", report.Module.LastChange),
            .. Gauge("strongroom_tpm_unused", report.IsTpmUnused is { } isUnused ? Convert.ToUInt64(isUnused) : null),
            .. Flag("strongroom_former_root_opens_store", report.FormerRootOpensStore),
            .. Flag("strongroom_kms_keys_missing", report.Module.LacksKmsKeys),
            .. Flag("strongroom_audit_refusing", report.Module.Audit.IsRefusing),
            .. Gauge(Files.FipsMark.Counter, report.FipsMark),
            .. Flag("strongroom_restarting", report.IsRestarting),
            .. receivers?.Failing ?? [],
            .. Gauge("strongroom_anchor_epoch", report.Anchor?.Epoch),
            .. Gauge("strongroom_anchor_sequence", report.Anchor?.Sequence),
            .. report.LostFiles.SelectMany(file => Gauge($"strongroom_file_lost{{file=\"{file}\"}}", 1)),
            .. report.ReplacedFiles.SelectMany(file => Gauge($"strongroom_code_replaced{{file=\"{file}\"}}", 1)),
        ];

        // The operations come last, because only they can be too many for the reply.
        return all.OrderBy(counter => counter.Name.StartsWith("strongroom_operation", StringComparison.Ordinal)).Take(256);
    }

    private static Counter[] Gauge(string name, ulong? value) => value is { } number ? [new(name, number, IsGauge: true)] : [];

    private static Counter[] Flag(string name, bool isSet) => isSet ? Gauge(name, 1) : [];

    private Counter LastBackup() =>
        new("strongroom_last_backup_timestamp_seconds", (ulong)ClusterBackups.LastMade(directory).ToUnixTimeSeconds(), IsGauge: true);

    private static Counter IsUp(HsmState state) => new("strongroom_up", state is HsmState.Active or HsmState.Initialized ? 1UL : 0UL, IsGauge: true);
}
