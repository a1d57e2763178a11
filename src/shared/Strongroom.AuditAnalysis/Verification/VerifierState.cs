using System.Security.Cryptography.X509Certificates;

namespace Strongroom.Audit.Verification;

/// <summary>The state of a verification after the records that were read so far.</summary>
internal sealed class VerifierState
{
    // ---- the position in the log ----

    /// <summary>The value of the hash chain after the last record. Only valid if <see cref="IsChainKnown"/> is true.</summary>
    public AuditDigest Chain { get; set; }

    /// <summary>False after an error, until a mark record contains the value of the hash chain again.</summary>
    public bool IsChainKnown { get; set; } = true;

    public ulong NextSequence { get; set; } = 1;

    /// <summary>The opening record of the segment that is being read; null before the first one.</summary>
    public OpeningRecord? Opening { get; set; }

    /// <summary>The certificate of the key that the log names as its signer. Null if it is not among the given ones.</summary>
    public X509Certificate2? Signer { get; set; }

    public uint Segment { get; set; }

    public long Offset { get; set; }

    /// <summary>Whether the closing record of the segment was read.</summary>
    public bool IsSegmentClosed { get; set; } = true;

    // ---- what later records must explain ----

    /// <summary>A mark record whose signed head was not read yet.</summary>
    public MarkRecord? UnsignedMark { get; set; }

    /// <summary>The segments that a cut record must explain, if the log does not start with segment 1.</summary>
    public CutRecord? RequiredCut { get; set; }

    /// <summary>Whether the cut record for <see cref="RequiredCut"/> was read.</summary>
    public bool IsMissingExplained { get; set; }

    public CutCheck Cuts { get; } = new();

    /// <summary>Whether missing segments are added to <see cref="Holes"/> instead of the findings.</summary>
    public bool AllowsHoles { get; set; }

    public List<LogHole> Holes { get; } = [];

    /// <summary>Null if the copy begins with the log's first segment.</summary>
    public LogHole? MissingStart { get; set; }

    /// <summary>The place from which the last segment does not match the hash chain.</summary>
    public Break? Break { get; set; }

    /// <summary>The first missing event number, or the one after a segment without an end. A recovery record must explain it.</summary>
    public ulong? GapFrom { get; set; }

    // ---- results ----

    /// <summary>Events that the HSM itself has logged as lost.</summary>
    public List<(ulong From, ulong To)> Lost { get; } = [];

    /// <summary>The newest signed head before the first error.</summary>
    public AuditHead? LastGoodHead { get; set; }

    public List<Finding> Findings { get; } = [];

    public List<string> Notes { get; } = [];

    public void AddFinding(string text)
    {
        if (Findings.Count < LogVerifier.MaxFindings)
        {
            Findings.Add(new Finding(NextSequence, Segment, Offset, text));
        }
    }

    /// <summary>Remembers the first position at which this segment does not match the hash chain.</summary>
    public void MarkBreak() => Break ??= new Break(Chain, NextSequence, Offset, Findings.Count, SegmentEnd: 0);
}
