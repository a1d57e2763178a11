using System.Formats.Cbor;
using System.Text;

namespace Strongroom.Store.Anchors;

/// <summary>
/// The admins' decision to serve a store whose head is older than the anchor, or different from it. This is needed after data was lost, or after a backup was
/// restored. It names both heads, so it can't be used for another old store later. CBOR: [format version = 1, anchor's epoch, sequence, hash, head's epoch,
/// sequence, hash].
/// </summary>
public sealed record Acceptance(HeadPosition Anchor, HeadHash AnchorHash, HeadPosition Head, HeadHash HeadHash)
{
    private const ulong Format = 1;
    private const ulong FormatWithDamage = 2;

    /// <summary>Whether the store was restored from a backup into a state directory that had no store before.</summary>
    public bool IsOfBackup => Anchor.Sequence == ulong.MaxValue;

    /// <summary>Whether a TPM has shown that the state directory, and with it the anchor, is an older copy.</summary>
    public bool IsDiskRollback => Anchor == AfterRollbackOfDisk(Anchor.Epoch);

    /// <summary>Returns the anchor position that marks a rolled-back disk. No commit of the epoch reaches it.</summary>
    public static HeadPosition AfterRollbackOfDisk(ulong epoch) => new(epoch, ulong.MaxValue - 1);

    /// <summary>
    /// Whether the decision applies to a store at this position. After the rollback of one HSM's disk, the other HSMs may keep writing while
    /// the admins decide, so later heads of the same epoch count too.
    /// </summary>
    public bool AppliesTo(HeadPosition head) => head == Head || (IsDiskRollback && head.Epoch == Head.Epoch && head > Head);

    /// <summary>Whether this decision covers the rollback in <paramref name="asked"/>, apart from damage.</summary>
    internal bool CoversRollback(Acceptance asked)
    {
        var isLaterHead = asked.Head != Head && AppliesTo(asked.Head);
        return asked == WithoutDamage || (asked.Anchor == Anchor && isLaterHead);
    }

    /// <summary>The damaged records that admins gave up: a line "PATH SHA-256" for each. Empty if none.</summary>
    public string Damaged { get; init; } = "";

    /// <summary>The paths of these records.</summary>
    public IReadOnlyList<string> DamagedPaths => [.. Damaged.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line[..line.LastIndexOf(' ')])];

    /// <summary>The part of the decision that concerns only the rollback.</summary>
    internal Acceptance WithoutDamage => this with { Damaged = "" };

    /// <summary>The decision to serve the store at its head, although its history lacks the missing head.</summary>
    internal static Acceptance Of(HeadId missing, HeadId store) => new(missing.Position, missing.Hash, store.Position, store.Hash);

    /// <summary>The decision to continue without the damaged records of a store that was not rolled back.</summary>
    public static Acceptance OfDamage(string damaged) => Of(missing: default, store: default) with { Damaged = damaged };

    /// <exception cref="FormatException">It has another form.</exception>
    public static Acceptance Parse(ReadOnlyMemory<byte> content)
    {
        try
        {
            var reader = new CborReader(content, CborConformanceMode.Canonical);
            var length = reader.ReadStartArray();
            var format = reader.ReadUInt64();
            if ((length, format) is not ((7, Format) or (8, FormatWithDamage)))
            {
                throw new FormatException("an acceptance of a form that is not known to this program");
            }

            var anchor = HeadId.Read(reader);
            var head = HeadId.Read(reader);
            return Of(anchor, head) with { Damaged = format == FormatWithDamage ? reader.ReadTextString() : "" };
        }
        catch (Exception malformed) when (malformed is CborContentException or InvalidOperationException or OverflowException or ArgumentException)
        {
            throw new FormatException($"not an acceptance ({malformed.Message})", malformed);
        }
    }

    /// <summary>The line whose SHA-256 an admin with a second factor signs. No other signed data has this form.</summary>
    public string Statement(StoreClusterId cluster)
    {
        var previous = IsOfBackup ? "a restored backup" : $"{Anchor}, head {Hex(AnchorHash)}";
        var damageHash = Hex(HeadHash.Of(Encoding.UTF8.GetBytes(Damaged)));
        var damage = Damaged.Length == 0 ? "" : $", without {DamagedPaths.Count} damaged records, SHA-256 {damageHash}";
        return $"accept store of {cluster.Value}: {Head}, head {Hex(HeadHash)}, after {previous}{damage}";
    }

    public byte[] Encode()
    {
        var cbor = new CborWriter(CborConformanceMode.Canonical);
        var hasDamage = Damaged.Length > 0;
        cbor.WriteStartArray(hasDamage ? 8 : 7);
        cbor.WriteUInt64(hasDamage ? FormatWithDamage : Format);
        new HeadId(Anchor, AnchorHash).Write(cbor);
        new HeadId(Head, HeadHash).Write(cbor);
        if (hasDamage)
        {
            cbor.WriteTextString(Damaged);
        }

        cbor.WriteEndArray();
        return cbor.Encode();
    }

    private static string Hex(HeadHash hash) => $"{hash.Left:x32}{hash.Right:x32}";
}
