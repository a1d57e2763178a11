using static Strongroom.Audit.Verification.FindingText;

namespace Strongroom.Audit.Verification;

/// <summary>Compares the signed heads, and the mark records before them, with the hash chain.</summary>
internal sealed class HeadCheck(VerifierState state)
{
    /// <summary>Checks a mark. After an error, resumes from its chain value, which its head must confirm.</summary>
    public void Check(MarkRecord mark, AuditDigest before, byte[] record)
    {
        if (!state.IsChainKnown && RecordChain.TryExtend(mark.Chain, record, out var after))
        {
            state.Chain = after;
            state.IsChainKnown = true;
            state.NextSequence = mark.Sequence + 1;
        }
        else if (state.IsChainKnown && (mark.Chain != before || mark.Sequence != state.NextSequence - 1))
        {
            state.AddFinding(Invariant($"the mark after event {state.NextSequence - 1} does not match the records before it"));
        }

        state.UnsignedMark = state.IsChainKnown ? mark : null;
        state.Cuts.OnMarkRecord();
    }

    /// <summary>Checks that the HSM signed a head, and that the head repeats the mark that was read.</summary>
    public void Check(HeadRecord record)
    {
        var head = new AuditHead(state.Opening!.Cluster, state.Opening.Hsm, state.Opening.Reboot, record.Sequence, record.Chain, record.Time, record.Signature);
        if (state.Signer is null || !head.IsSignedBy(state.Signer))
        {
            state.AddFinding(Invariant($"the head for event {record.Sequence} was not signed by this HSM"));
        }
        else if (state.UnsignedMark is not null && (state.UnsignedMark.Sequence != record.Sequence || state.UnsignedMark.Chain != record.Chain))
        {
            var first = (state.LastGoodHead?.Sequence ?? 0) + 1;
            const string Cause = "at least one was changed, removed or inserted, and the following hash chain was rewritten";
            state.AddFinding(Invariant($"events {first} to {record.Sequence} are not those that the HSM has signed: {Cause}"));
        }
        else if (state.Findings.Count == 0 && state.UnsignedMark is not null)
        {
            state.LastGoodHead = head;
            state.Cuts.OnValidHead();
        }

        state.UnsignedMark = null;
    }
}
