using System.Text.Json.Serialization;
using Strongroom.AuditReceivers;
using Strongroom.Hsm.Audit;

namespace Strongroom.HsmHost.State;

/// <summary>"audit" in hsm.json, read when the HSM starts. The log is in the state folder "audit".</summary>
internal sealed record AuditSettings
{
    private const int MiB = 1 << 20;
    private const int MaxReceivers = 8;

    /// <summary>
    /// When an operation is acknowledged. kernel: when its event has been passed to the kernel. durable: when its event is safely on disk.
    /// </summary>
    [JsonPropertyName("mode")]
    public AuditMode Mode { get; set; } = AuditMode.Kernel;

    /// <summary>
    /// What happens when the log is full. refuse: keys can't be used. continue: keys can be used without log events, and these uses are
    /// counted. removeOldest: the oldest uses of keys are removed. Null: removeOldest if the cluster creates keys for a KMS, otherwise refuse.
    /// </summary>
    [JsonPropertyName("whenFull")]
    public AuditFull? WhenFull { get; set; }

    /// <summary>The maximum size of the whole log in MiB, at least two segments.</summary>
    [JsonPropertyName("capacityMiB")]
    public long CapacityMiB { get; set; } = 8192;

    /// <summary>The size of a segment in MiB. Space for one more segment is always reserved.</summary>
    [JsonPropertyName("segmentMiB")]
    public int SegmentMiB { get; set; } = 32;

    /// <summary>The number of days after which segments are removed. Null: never.</summary>
    [JsonPropertyName("keepDays")]
    public int? KeepDays { get; set; }

    [JsonPropertyName("forward")]
    public IReadOnlyList<ForwardSettings> Forward { get; set; } = [];

    /// <summary>Returns why these settings are not valid, or null if they are.</summary>
    public string? FindProblem() =>
        this switch
        {
            { SegmentMiB: < 1 or > 1024 } => "audit.segmentMiB is 1 to 1024",
            _ when CapacityMiB < 2L * SegmentMiB || CapacityMiB > 1L << 30 => "audit.capacityMiB must be at least twice audit.segmentMiB, and at most 1 PiB",
            { KeepDays: < 1 or > 36_500 } => "audit.keepDays must be 1 to 36500, or left out",
            _ when !Enum.IsDefined(Mode) || (WhenFull is { } full && !Enum.IsDefined(full)) =>
                "audit.mode must be kernel or durable; audit.whenFull must be refuse, continue or removeOldest",
            { Forward: null or { Count: > MaxReceivers } } => $"audit.forward can have at most {MaxReceivers} receivers",
            _ when Forward.DistinctBy(receiver => receiver?.Name).Count() < Forward.Count => "audit.forward: two receivers have the same name",
            _ => Forward.Select(FindReceiverProblem).FirstOrDefault(cause => cause is not null),
        };

    private static string? FindReceiverProblem(ForwardSettings? receiver) => receiver is null ? "audit.forward: a receiver is missing" : receiver.Check();

    public bool IsSameAs(AuditSettings other)
    {
        var hasSameReceivers = Forward.ToHashSet().SetEquals(other.Forward);
        var hasSameOtherFields = this with { Forward = other.Forward } == other; // Records compare lists by reference.
        return hasSameReceivers && hasSameOtherFields;
    }

    /// <param name="forwarded">Given a log receiver, returns the number of the last event that it has.</param>
    public AuditOptions ToOptions(
        string directory,
        string cluster,
        string hsm,
        TimeProvider clock,
        Func<ForwardSettings, ulong> forwarded,
        Action<string> notice
    ) =>
        new(directory, cluster, hsm)
        {
            Mode = Mode,
            WhenFull = WhenFull,
            Capacity = CapacityMiB * MiB,
            SegmentBytes = (long)SegmentMiB * MiB,
            Keep = KeepDays is { } days ? TimeSpan.FromDays(days) : null,
            Forwarded = () => Forward.Select(forwarded).DefaultIfEmpty(ulong.MaxValue).Min(),
            Version = Product.Version,
            Clock = clock,
            Notice = notice,
        };
}
