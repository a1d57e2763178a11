using Strongroom.Files;

namespace Strongroom.Hsm.Audit;

/// <summary>Defines when an event counts as written, so that its reply may be sent.</summary>
public enum AuditMode
{
    /// <summary>After write(2), which survives a kill but not a power loss. Management events are fsynced.</summary>
    Kernel,

    /// <summary>After fsync. The event survives a power loss. Several operations share one fsync.</summary>
    Durable,
}

/// <summary>What happens when the log is full.</summary>
public enum AuditFull
{
    /// <summary>Operations are refused until there is space again.</summary>
    Refuse,

    /// <summary>Operations continue without being logged. Their number is logged when there is space again.</summary>
    Continue,

    /// <summary>The oldest uses of keys are deleted, and a signed record says so. Changes are kept. If they fill the log, operations are refused.</summary>
    RemoveOldest,
}

/// <summary>Settings of an HSM's audit log.</summary>
/// <param name="Directory">The log's folder, in the state directory on the HSM's own disk. Created if missing.</param>
public sealed record AuditOptions(string Directory, string Cluster, string Hsm)
{
    private readonly AuditRetention _configured = AuditRetention.Default;

    public AuditMode Mode { get; init; } = AuditMode.Kernel;

    /// <summary>
    /// Null means <see cref="AuditFull.RemoveOldest"/> in a cluster that stores keys for a KMS, else <see cref="AuditFull.Refuse"/>.
    /// </summary>
    public AuditFull? WhenFull
    {
        get => EffectiveRetention.WhenFull;
        init => _configured = _configured with { WhenFull = value };
    }

    /// <summary>Whether the cluster protects keys of a KMS. Such a log would soon be full, and the KMS logs its calls too.</summary>
    public Func<bool> ServesKms { get; init; } = () => false;

    /// <summary>The last event that all receivers of the log have. If possible, only segments up to this event are deleted to make space.</summary>
    public Func<ulong> Forwarded { get; init; } = () => ulong.MaxValue;

    /// <summary>Maximum size of the log in bytes, after compression. 8 GiB hold over 100 million signatures.</summary>
    public long Capacity
    {
        get => EffectiveRetention.Capacity;
        init => _configured = _configured with { Capacity = value };
    }

    /// <summary>Size of a segment in bytes. Space for the next segment is always reserved.</summary>
    public long SegmentBytes
    {
        get => OpenedSegmentBytes ?? _configured.SegmentBytes;
        init => _configured = _configured with { SegmentBytes = value };
    }

    /// <summary>Segments whose last event is older are deleted, with a signed record. Null: no age limit.</summary>
    public TimeSpan? Keep
    {
        get => EffectiveRetention.Keep;
        init => _configured = _configured with { Keep = value };
    }

    /// <summary>Measures how much time has passed, for <see cref="Keep"/>. If it is null, the time is not stored, as in tests.</summary>
    public PassedTime? Passed { get; init; }

    public bool Compress { get; init; } = true;

    /// <summary>How often a head is signed if there are new events. This also limits what a power loss can lose in <see cref="AuditMode.Kernel"/>.</summary>
    public TimeSpan HeadInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Version of the software, which is logged at each start. Empty: no version is logged.</summary>
    public string Version { get; init; } = "0.0.0";

    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>The boot id of the host's kernel. It distinguishes a restart of the host from a restart of the process.</summary>
    public Guid HostBoot { get; init; } = Guid.Parse(File.ReadAllText("/proc/sys/kernel/random/boot_id"));

    /// <summary>Receives messages for the HSM's operator. It must not block.</summary>
    public Action<string> Notice { get; init; } = _ => { };

    /// <summary>Whether the oldest segments are deleted to make space for new ones.</summary>
    internal bool RemovesOldest => WhenFull == AuditFull.RemoveOldest || (WhenFull is null && ServesKms());

    /// <summary>
    /// Whether segments that the backup repository has are deleted to make space. With <see cref="AuditFull.Refuse"/>, a lower capacity needs no approvals. So
    /// under a quorum, that must not let one person remove the HSMs' own copies.
    /// </summary>
    internal bool MayDeleteArchived => WhenFull != AuditFull.Refuse || Capacity >= AuditRetention.Default.Capacity || Approved?.Find() is null;

    private ApprovedRetention? Approved { get; init; }

    // The size of segments does not change while the log is open.
    private long? OpenedSegmentBytes { get; init; }

    private AuditRetention EffectiveRetention => Approved?.Find() is { } approved ? _configured.AtLeast(approved) : _configured;

    /// <summary>Returns options that keep at least as many events as the approved retention does.</summary>
    internal AuditOptions AtLeast(ApprovedRetention approved)
    {
        AuditOptions withApproved = this with { Approved = approved };
        return withApproved with { OpenedSegmentBytes = withApproved.EffectiveRetention.SegmentBytes };
    }
}
