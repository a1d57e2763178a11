using System.Security.Cryptography.X509Certificates;
using static Strongroom.Audit.Verification.FindingText;

namespace Strongroom.Audit.Verification;

/// <summary>Compares the signed heads, and the mark records before them, with the hash chain.</summary>
internal sealed class HeadCheck(VerifierState state, IReadOnlyList<X509Certificate2> certificates)
{
    /// <summary>Checks a mark. After an error, resumes from its chain value, which its head must confirm.</summary>
    public void Take(MarkRecord mark, AuditDigest before, byte[] record)
    {
        if (!state.ChainKnown && RecordChain.Follows(mark.Chain, record, out var after))
        {
            state.Chain = after;
            state.ChainKnown = true;
            state.Expected = mark.Sequence + 1;
        }
        else if (state.ChainKnown && (mark.Chain != before || mark.Sequence != state.Expected - 1))
        {
            state.Fault(Invariant($"the mark after event {state.Expected - 1} does not match the records before it"));
        }

        state.Mark = state.ChainKnown ? mark : null;
        state.Cuts.Mark();
    }

    /// <summary>Checks that the HSM signed a head, and that the head repeats the mark that was read.</summary>
    public void Take(HeadRecord record)
    {
        var head = new AuditHead(state.Log!.Cluster, state.Log.Hsm, state.Log.Reboot, record.Sequence, record.Chain, record.Time, record.Signature);
        if (!certificates.Any(head.IsSignedBy))
        {
            state.Fault(Invariant($"the head for event {record.Sequence} was not signed by this HSM"));
        }
        else if (state.Mark is not null && (state.Mark.Sequence != record.Sequence || state.Mark.Chain != record.Chain))
        {
            var first = (state.LastGoodHead?.Sequence ?? 0) + 1;
            const string Cause = "at least one was changed, removed or inserted, and the following hash chain was rewritten";
            state.Fault(Invariant($"events {first} to {record.Sequence} are not those that the HSM has signed: {Cause}"));
        }
        else if (state.Findings.Count == 0 && state.Mark is not null)
        {
            state.LastGoodHead = head;
            state.Cuts.Sign();
        }

        state.Mark = null;
    }
}
