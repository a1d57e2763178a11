using System.Text.Json.Nodes;

namespace Strongroom.Hsm.Audit;

/// <summary>The <see cref="AuditOptions"/> that decide which events the log keeps.</summary>
internal sealed record AuditRetention(TimeSpan? Keep, AuditFull? WhenFull, long Capacity, long SegmentBytes)
{
    public const string Record = SharedJson.Settings + "hsm/audit";

    private const long MiB = 1 << 20;

    public static AuditRetention Default { get; } = new(Keep: null, WhenFull: null, 8192 * MiB, 32 * MiB);

    /// <summary>Parses the member "audit" of hsm.json. Missing values get their defaults.</summary>
    public static AuditRetention Parse(JsonNode? audit) =>
        new(
            Keep: (int?)audit?["keepDays"] is { } days ? TimeSpan.FromDays(days) : null,
            WhenFull: audit?["whenFull"] is { } full ? Enum.Parse<AuditFull>(full.ToString(), ignoreCase: true) : null,
            Capacity: ((int?)audit?["capacityMiB"] * MiB) ?? Default.Capacity,
            SegmentBytes: Math.Max(MiB, ((int?)audit?["segmentMiB"] * MiB) ?? Default.SegmentBytes) // Nothing has validated it.
        );

    /// <summary>Whether these settings can lose an event that the other settings would keep.</summary>
    public bool KeepsLessThan(AuditRetention other)
    {
        if (Keep < (other.Keep ?? TimeSpan.MaxValue))
        {
            return true;
        }

        // A log that refuses operations when it is full loses no event, however small it is.
        if (WhenFull == AuditFull.Refuse)
        {
            return false;
        }

        // The default (null) either removes the oldest events or loses none, so it is no worse than RemoveOldest.
        bool isHarmlessDefault = WhenFull is null && other.WhenFull == AuditFull.RemoveOldest;
        bool losesSameEvents = WhenFull == other.WhenFull || isHarmlessDefault;

        // The log reserves and deletes whole segments, so larger ones leave less room for old events.
        return !losesSameEvents || Capacity < other.Capacity || SegmentBytes > other.SegmentBytes;
    }

    /// <summary>Returns these settings, raised so that they keep no fewer events than the approved ones.</summary>
    public AuditRetention AtLeast(AuditRetention approved)
    {
        if (!KeepsLessThan(approved))
        {
            return this;
        }

        bool keepsLonger = Keep is null || Keep > approved.Keep; // Null means forever.
        return new(
            keepsLonger ? Keep : approved.Keep,
            WhenFull == AuditFull.Refuse ? WhenFull : approved.WhenFull,
            Math.Max(Capacity, approved.Capacity), // Never shrinks, so another machine can't fill a running log.
            Math.Min(SegmentBytes, approved.SegmentBytes)
        );
    }

    /// <summary>Describes the settings, as text that follows the words "keep the audit logs".</summary>
    public string Describe()
    {
        string time = Keep is { } keep ? $"for {keep.Days} days" : "without a time limit";
        string full = WhenFull switch
        {
            null => "deletes its oldest events if there is a KMS",
            AuditFull.RemoveOldest => "deletes its oldest events",
            AuditFull.Continue => "lets keys be used without events",
            _ => "stops the use of keys",
        };
        return $"{time}, up to {Capacity / MiB} MiB in segments of {SegmentBytes / MiB} MiB. A full log {full}";
    }
}
