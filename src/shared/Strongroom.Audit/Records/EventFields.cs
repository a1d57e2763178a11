namespace Strongroom.Audit.Records;

/// <summary>The fields of an <see cref="EventRecord"/> for writing, without memory allocations.</summary>
public ref struct EventFields
{
    public ulong Sequence { get; set; }

    /// <summary>Microseconds since 1970.</summary>
    public long Time { get; set; }

    public AuditOperation Operation { get; set; }
    public uint Subject { get; set; }
    public uint Result { get; set; }
    public ulong Session { get; set; }

    /// <summary>0 if there is none. Numbers that are too large are stored as 0xFFFFFFFF.</summary>
    public ulong Mechanism { get; set; }

    /// <summary>Whether <see cref="Mechanism"/> is set. This is necessary because CKM_RSA_PKCS_KEY_PAIR_GEN has the number 0.</summary>
    public bool HasMechanism { get; set; }

    /// <summary>0 if there is none.</summary>
    public ulong Key { get; set; }

    /// <summary>0 if there is none.</summary>
    public ulong SecondKey { get; set; }

    /// <summary>Empty, or 32 bytes.</summary>
    public ReadOnlySpan<byte> Digest { get; set; }

    /// <summary>The user whom the operation changes; null if there is none, or if it is the acting user.</summary>
    public string? TargetUser { get; set; }

    public int TargetRole { get; set; }

    /// <summary>Null or empty if there are none. Truncated if it is longer than <see cref="RecordLayout.MaxTextLength"/> bytes of UTF-8.</summary>
    public string? Detail { get; set; }
}
