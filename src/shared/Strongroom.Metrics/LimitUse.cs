namespace Strongroom.Metrics;

/// <summary>How much of a limit is in use. HSMs and servers report all their limits on clients in this form, so the same alerts cover them.</summary>
/// <param name="Name">The counted things, such as "connections".</param>
/// <param name="Evicted">How many idle entries were dropped to make room.</param>
/// <param name="Refused">How many new entries were refused, because none was idle.</param>
public sealed record LimitUse(string Name, ulong Used, ulong Max, ulong Evicted, ulong Refused)
{
    private const string UsedMetric = "strongroom_limit_used";
    private const string MaxMetric = "strongroom_limit_max";
    private const string EvictedMetric = "strongroom_limit_evictions_total";
    private const string RefusedMetric = "strongroom_limit_refusals_total";
    private const string LabelStart = "{limit=\"";

    public static IEnumerable<KeyValuePair<string, string>> Help =>
        [
            new(UsedMetric, "Connections, sessions or other entries that count towards a limit."),
            new(MaxMetric, "The value of a limit."),
            new(EvictedMetric, "Idle connections, handshakes or instances that were dropped to make room at a limit."),
            new(RefusedMetric, "New entries that were refused at a limit, because nothing was idle."),
        ];

    public static LimitUse Of(string name, (int Count, int Max, ulong Evicted, ulong Refused) read) =>
        new(name, (ulong)read.Count, (ulong)read.Max, read.Evicted, read.Refused);

    public Counter[] ToCounters() =>
        [
            new(AddLabel(UsedMetric), Used, IsGauge: true),
            new(AddLabel(MaxMetric), Max, IsGauge: true),
            new(AddLabel(EvictedMetric), Evicted),
            new(AddLabel(RefusedMetric), Refused),
        ];

    private string AddLabel(string metric) => $"{metric}{LabelStart}{Name}\"}}";
}
