using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using static Strongroom.Audit.Verification.FindingText;

namespace Strongroom.Audit.Verification;

/// <summary>Checks the opening records: each segment must continue the previous one, and the first one must start the log.</summary>
internal sealed class SegmentOrder(VerifierState state, IReadOnlyList<X509Certificate2> certificates, GapCheck gaps)
{
    /// <summary>Checks a segment's first record, which is null if it is not an opening record.</summary>
    public void Begin(OpeningRecord? opening)
    {
        if (opening is null || opening.Segment != state.Segment)
        {
            state.Fault(opening is null ? "a segment does not begin with its opening record" : "a segment has the number of another one");
            state.ChainKnown = false;
            return;
        }

        if (state.Log is null)
        {
            BeginLog(opening);
        }
        else
        {
            ContinueLog(state.Log, opening);
        }

        state.Log = opening;
        state.Closed = false;
        state.Mark = null;
        state.Chain = opening.Before;
        state.ChainKnown = true;
    }

    private void BeginLog(OpeningRecord opening)
    {
        var keyHashes = certificates.Select(certificate => SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo()));
        if (!keyHashes.Select(hash => AuditDigest.From(hash)).Contains(opening.SignerSha256))
        {
            state.Fault("the log names a signing key that is not in the HSM's certificates");
        }

        if (opening.Segment > 1)
        {
            // The earlier segments are missing. Finish reports that, unless a cut record explains it.
            state.MissingStart = new(Before: null, After: opening);
            state.Missing = new CutRecord(opening.Segment - 1, opening.FirstSequence - 1, opening.Before, default, Reason: "");
            state.Expected = opening.FirstSequence;
            return;
        }

        if (opening.Before != RecordLayout.Origin)
        {
            state.Fault("the first segment is not the start of a log");
        }

        gaps.NoteGap(opening);
    }

    private void ContinueLog(OpeningRecord previous, OpeningRecord opening)
    {
        if (opening.Cluster != previous.Cluster || opening.Hsm != previous.Hsm)
        {
            state.Fault("a segment belongs to another HSM's log");
        }

        var lacksSegments = opening.Segment != previous.Segment + 1;
        var lacksEndOfPrevious = !state.Closed && opening.Before != state.Chain;
        var isAfterHole = lacksSegments || lacksEndOfPrevious;
        if (isAfterHole && state is { AllowsHoles: true, Break: null } && opening.FirstSequence >= state.Expected)
        {
            NoteHole(new LogHole(state.LastGoodHead, opening));
            return;
        }

        if (lacksSegments)
        {
            state.Fault(
                Invariant($"segments {previous.Segment + 1} to {opening.Segment - 1} (events {state.Expected} to {opening.FirstSequence - 1}) were removed")
            );
            state.Expected = opening.FirstSequence;
        }
        else if (state.Break is not null && opening.Before == state.Break.Chain)
        {
            // The HSM also read the log only up to here; its recovery record must confirm this.
            state.ChainKnown = true;
            state.Expected = state.Break.Expected;
        }
        else if (state.ChainKnown && opening.Before != state.Chain)
        {
            var change =
                opening.FirstSequence > state.Expected
                    ? Invariant($"events {state.Expected} to {opening.FirstSequence - 1} were removed")
                    : Invariant($"records before event {opening.FirstSequence} were changed in or removed");
            state.Fault(Invariant($"{change} from the end of segment {previous.Segment}"));
            state.Expected = opening.FirstSequence;
            state.Break = null;
        }
        else
        {
            state.Break = null;
        }

        // A segment without a closing record means a crash, so a recovery record must follow.
        if (!state.Closed)
        {
            state.GapFrom = state.Expected;
        }

        gaps.NoteGap(opening);
    }

    // The evidence's verify-logs.py looks for the beginning of this note.
    private void NoteHole(LogHole hole)
    {
        state.Holes.Add(hole);
        state.Notes.Add(
            Invariant($"the copy of {hole.After.Hsm} has a gap before event {hole.After.FirstSequence}: it does not prove events {hole.First} to {hole.Last}")
        );
        state.Cuts.ForgetUnsigned();
        state.Expected = hole.After.FirstSequence;
    }
}
