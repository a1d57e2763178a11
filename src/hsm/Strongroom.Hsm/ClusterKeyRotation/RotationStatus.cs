using Strongroom.Metrics;

namespace Strongroom.Hsm.ClusterKeyRotation;

/// <summary>The progress of the cluster key's rotation, as one HSM sees it.</summary>
/// <param name="Epoch">The newest epoch.</param>
/// <param name="RecordsLeft">How many records still need an older key.</param>
/// <param name="OldKeys">How many older keys this HSM has.</param>
/// <param name="KeptUntil">When they can be destroyed; null while this is not known.</param>
/// <param name="Lacking">The members that have not confirmed the newest key.</param>
/// <param name="WaitsForTokenEpoch">Whether new KMS keys are still encrypted under a key from before the rotation.</param>
/// <param name="Next">When the schedule begins the next epoch; null without a schedule.</param>
public sealed record RotationStatus(
    ulong Epoch,
    int RecordsLeft,
    int OldKeys,
    DateTimeOffset? KeptUntil,
    IReadOnlyList<string> Lacking,
    bool WaitsForTokenEpoch,
    DateTimeOffset? Next
)
{
    /// <summary>Returns seconds since 1970, or 0 for null.</summary>
    public static ulong ToUnixSeconds(DateTimeOffset? time) => (ulong)Math.Max(0, time?.ToUnixTimeSeconds() ?? 0);

    internal IEnumerable<Counter> ToCounters() =>
        [
            new("strongroom_rotation_records_left", (ulong)RecordsLeft, IsGauge: true),
            new("strongroom_rotation_old_keys", (ulong)OldKeys, IsGauge: true),
            new("strongroom_rotation_destruction_timestamp_seconds", ToUnixSeconds(KeptUntil), IsGauge: true),
            new("strongroom_rotation_next_timestamp_seconds", ToUnixSeconds(Next), IsGauge: true),
            .. Lacking.Select(hsm => new Counter($"strongroom_rotation_waits_for{{member=\"{hsm}\"}}", 1, IsGauge: true)),
        ];
}
