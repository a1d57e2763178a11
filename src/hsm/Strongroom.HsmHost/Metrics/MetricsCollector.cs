using Strongroom.HsmHost.AuditForwarding;
using Strongroom.HsmHost.Backups;
using Strongroom.HsmHost.Clusters;
using Strongroom.HsmHost.Connections;
using Strongroom.Metrics;

namespace Strongroom.HsmHost.Metrics;

/// <summary>Collects the metrics of an HSM, for /metrics and for <c>strongroom status</c>.</summary>
internal sealed class MetricsCollector(StateDirectory directory, ListenerCounters listener, Disks disks, TimeProvider clock)
{
    /// <summary>Returns the metrics in Prometheus's text format. Omits those whose source is null.</summary>
    public async Task<string> RenderAsync(HsmState state, OpenCluster? cluster, HardwareIdentity? identity, Receivers? receivers, CancellationToken cancel)
    {
        // Read the store first, so that the metrics after it include its newest record.
        var isStoreAway = cluster is not null && await cluster.Module.FindStoreTroubleAsync(cancel) is not null;
        var labels = $"cluster=\"{cluster?.Identity.Cluster.Value}\",hsm=\"{directory.Hsm.Hsm}\",zone=\"{directory.Hsm.Zone}\",version=\"{Product.Version}\"";
        Counter[] all =
        [
            new($"strongroom_info{{{labels}}}", 1, IsGauge: true),
            UpGauge(state),
            new("strongroom_sealed", state == HsmState.Sealed ? 1UL : 0UL, IsGauge: true),
            new("strongroom_failed", state == HsmState.Failed ? 1UL : 0UL, IsGauge: true),
            .. GaugeIfKnown("strongroom_store_away", cluster is null ? null : Convert.ToUInt64(isStoreAway)),
            LastBackupGauge(),
            .. HostReadings.ExpiryGauges(Vouching.ExpiriesOf(cluster?.Identity, identity, cluster?.Module), clock.GetUtcNow()),
            .. HostReadings.FreeSpaceGauges(disks),
            .. HostReadings.DiskFullGauges(disks, disks.ListFullDisks()),
            .. cluster?.Module.ReadMetrics() ?? [],
            .. receivers?.ReadMetrics() ?? [],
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
            UpGauge((HsmState)report.State),
            LastBackupGauge(),
            .. HostReadings.ExpiryGauges(Vouching.ExpiriesOf(cluster?.Identity, identity: null, cluster?.Module), clock.GetUtcNow()),
            .. HostReadings.DiskFullGauges(disks, report.FullDisks),
            .. cluster?.Module.ReadCounters() ?? [],
            .. listener.Read(),
            .. GaugeIfKnown("strongroom_copied_records", report.CopiedRecords),
            .. GaugeIfKnown("strongroom_backup_unusable_keys", report.UnusableKeys),
            .. GaugeIfKnown("strongroom_last_change", report.Module.LastChange),
            .. GaugeIfKnown("strongroom_tpm_unused", report.IsTpmUnused is { } isUnused ? Convert.ToUInt64(isUnused) : null),
            .. GaugeIfSet("strongroom_former_root_opens_store", report.FormerRootOpensStore),
            .. GaugeIfSet("strongroom_kms_keys_missing", report.Module.LacksKmsKeys),
            .. GaugeIfSet("strongroom_audit_refusing", report.Module.Audit.IsRefusing),
            .. GaugeIfKnown(Files.FipsMark.Counter, report.FipsMark),
            .. GaugeIfSet("strongroom_restarting", report.IsRestarting),
            .. receivers?.Failing ?? [],
            .. GaugeIfKnown("strongroom_anchor_epoch", report.Anchor?.Epoch),
            .. GaugeIfKnown("strongroom_anchor_sequence", report.Anchor?.Sequence),
            .. report.LostFiles.SelectMany(file => GaugeIfKnown($"strongroom_file_lost{{file=\"{file}\"}}", 1)),
            .. report.ReplacedFiles.SelectMany(file => GaugeIfKnown($"strongroom_code_replaced{{file=\"{file}\"}}", 1)),
        ];

        // The reply has room for only so many counters. Put those of operations last, so that only they can be cut off.
        const int MaxCounters = 256;
        return all.OrderBy(counter => counter.Name.StartsWith("strongroom_operation", StringComparison.Ordinal)).Take(MaxCounters);
    }

    private static Counter[] GaugeIfKnown(string name, ulong? value) => value is { } number ? [new(name, number, IsGauge: true)] : [];

    private static Counter[] GaugeIfSet(string name, bool isSet) => isSet ? GaugeIfKnown(name, 1) : [];

    private Counter LastBackupGauge() =>
        new("strongroom_last_backup_timestamp_seconds", (ulong)ClusterBackups.LastMade(directory).ToUnixTimeSeconds(), IsGauge: true);

    private static Counter UpGauge(HsmState state) => new("strongroom_up", state is HsmState.Active or HsmState.Initialized ? 1UL : 0UL, IsGauge: true);
}
