using System.Buffers.Binary;

namespace Strongroom.Store.Heads;

/// <summary>
/// The part of a head that tells two histories apart after their commits were compacted. Each process begins a <em>term</em> with its first commit, and
/// gives it a random id. A copy of a store is continued by new processes, so two histories have different terms at every sequence after their fork.
/// Big-endian: epoch and sequence of the last acceptance (8 bytes each). Then, for each term, the sequence before it (8) and its id (4).
/// </summary>
public sealed class Lineage
{
    /// <summary>Older terms are forgotten, because every commit writes the whole list.</summary>
    public const int MaxTerms = 64;

    /// <summary>Maximum length in bytes.</summary>
    public const int MaxLength = AcceptedLength + (MaxTerms * TermLength);

    private const int AcceptedLength = 2 * sizeof(ulong);
    private const int TermLength = sizeof(ulong) + sizeof(uint);

    private readonly byte[] _bytes;

    private Lineage(byte[] bytes) => _bytes = bytes;

    /// <summary>The lineage of a store's first head, and of heads that releases before 0.10.0 have written.</summary>
    public static Lineage Empty { get; } = new([]);

    public ReadOnlySpan<byte> Bytes => _bytes;

    /// <summary>The id of the newest term; 0 if there is none.</summary>
    public uint Term => TermAt(ulong.MaxValue);

    /// <summary>Whether admins are known to have accepted this history.</summary>
    public bool IsAccepted => LastAcceptance.Sequence > 0;

    private ReadOnlySpan<byte> Terms => this == Empty ? [] : Bytes[AcceptedLength..];

    private HeadPosition LastAcceptance =>
        this == Empty ? default : new(BinaryPrimitives.ReadUInt64BigEndian(Bytes), BinaryPrimitives.ReadUInt64BigEndian(Bytes[sizeof(ulong)..]));

    /// <exception cref="FormatException">The bytes have the wrong length.</exception>
    public static Lineage Parse(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            return Empty;
        }

        if (bytes.Length is <= AcceptedLength or > MaxLength || (bytes.Length - AcceptedLength) % TermLength != 0)
        {
            throw new FormatException("the head's list of terms has the wrong length");
        }

        return new(bytes.ToArray());
    }

    /// <summary>Returns the id of the term to which a sequence belongs; 0 if that term is forgotten.</summary>
    public uint TermAt(ulong sequence)
    {
        for (var terms = Terms; !terms.IsEmpty; terms = terms[..^TermLength]) // newest term first
        {
            var beginsAfter = BinaryPrimitives.ReadUInt64BigEndian(terms[^TermLength..]);
            if (beginsAfter < sequence)
            {
                return BinaryPrimitives.ReadUInt32BigEndian(terms[^sizeof(uint)..]);
            }
        }

        return 0;
    }

    /// <summary>Whether the admins' last acceptance came after this position. Losing such a head is not a fork.</summary>
    public bool Overrules(HeadPosition position) => position.Epoch < LastAcceptance.Epoch || position.Sequence < LastAcceptance.Sequence;

    /// <summary>Returns the lineage of a commit that begins a term.</summary>
    /// <param name="previous">The position of the head that the commit replaces.</param>
    /// <param name="accepted">The commit's own position if it completes an acceptance; otherwise null.</param>
    public Lineage BeginTerm(HeadPosition previous, CommitId commit, HeadPosition? accepted)
    {
        // Earlier releases wrote no lineage. Assume then that an acceptance began the present epoch.
        var lastAccepted = this == Empty ? new HeadPosition(previous.Epoch, 0) : LastAcceptance;
        var (epoch, sequence) = accepted ?? lastAccepted;
        var keptTerms = _bytes.Length == MaxLength ? Terms[TermLength..] : Terms; // drops the oldest term

        var bytes = new byte[AcceptedLength + keptTerms.Length + TermLength];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, epoch);
        BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(sizeof(ulong)), sequence);
        keptTerms.CopyTo(bytes.AsSpan(AcceptedLength));
        BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(^TermLength), previous.Sequence);
        var termId = Math.Max(1, unchecked((uint)commit.Value)); // 0 would mean an unknown term
        BinaryPrimitives.WriteUInt32BigEndian(bytes.AsSpan(^sizeof(uint)), termId);
        return new(bytes);
    }
}
