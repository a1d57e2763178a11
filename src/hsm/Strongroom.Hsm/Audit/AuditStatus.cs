using Strongroom.Audit;
using Strongroom.Metrics;

namespace Strongroom.Hsm.Audit;

/// <summary>The state of an audit log.</summary>
/// <param name="Sequence">Number of the last event.</param>
/// <param name="Reboot">Number of times that the log has been opened.</param>
/// <param name="Segment">Number of the open segment.</param>
/// <param name="Used">Used space in bytes.</param>
/// <param name="Capacity">Maximum size in bytes.</param>
/// <param name="Fraction">How full the log is, from 0 to 1. It is also 1 if the disk has no space for the next segment.</param>
/// <param name="IsFull">Whether the log is full, so that operations are refused or not logged.</param>
/// <param name="Refused">Number of operations that were refused since the start because the log was full.</param>
/// <param name="Unlogged">Number of operations that were not logged since the start.</param>
/// <param name="Writes">Number of write(2) calls.</param>
/// <param name="Syncs">Number of fsync calls.</param>
/// <param name="Newest">The newest signed head.</param>
/// <param name="Kept">The newest head in the cluster's store.</param>
/// <param name="Failure">Why the log can't be written; null if it can.</param>
public sealed record AuditStatus(
    ulong Sequence,
    uint Reboot,
    uint Segment,
    long Used,
    long Capacity,
    double Fraction,
    bool IsFull,
    long Refused,
    long Unlogged,
    long Writes,
    long Syncs,
    AuditHead? Newest,
    AuditHead? Kept,
    string? Failure
)
{
    internal IEnumerable<Counter> ToCounters() =>
        [
            new("strongroom_audit_events_total", Sequence),
            new("strongroom_audit_refused_total", (ulong)Refused),
            new("strongroom_audit_unlogged_total", (ulong)Unlogged),
            new("strongroom_audit_writes_total", (ulong)Writes),
            new("strongroom_audit_fsyncs_total", (ulong)Syncs),
            new("strongroom_audit_reboots_total", Reboot),
            new("strongroom_audit_used_bytes", (ulong)Used, IsGauge: true),
            new("strongroom_audit_capacity_bytes", (ulong)Capacity, IsGauge: true),
            new("strongroom_audit_full", IsFull ? 1UL : 0UL, IsGauge: true),
            new("strongroom_audit_failing", Failure is null ? 0UL : 1UL, IsGauge: true),
            new("strongroom_audit_unkept_events", Sequence - Math.Min(Sequence, Kept?.Sequence ?? 0), IsGauge: true),
        ];
}
