namespace Strongroom.Audit.Verification;

/// <summary>Events that a copy of a log lacks. They begin after the last signed head, because no later signature covers the records before a hole.</summary>
/// <param name="Before">The last head before the hole. Null if there is none.</param>
/// <param name="After">The first record after the hole.</param>
public sealed record LogHole(AuditHead? Before, OpeningRecord After)
{
    public ulong First => (Before?.Sequence ?? 0) + 1;

    public ulong Last => After.FirstSequence - 1;

    public bool Contains(ulong sequence) => sequence >= First && sequence <= Last;

    /// <summary>The cause is always <see cref="GapCause.Unreachable"/>: the events may still exist elsewhere.</summary>
    internal LogGap ToGap() =>
        LogGap.Of(
            After.Hsm,
            GapCause.Unreachable,
            FindingText.Invariant($"The events {First} to {Last} of {After.Hsm}"),
            Before?.Time,
            After.Time,
            "they were never copied to this folder, or were deleted from it. The backup repository may have them: run `strongroom evidence create` on a machine of the cluster"
        );
}
