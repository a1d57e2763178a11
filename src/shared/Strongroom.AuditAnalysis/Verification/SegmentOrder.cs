using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using static Strongroom.Audit.Verification.FindingText;

namespace Strongroom.Audit.Verification;

/// <summary>Checks the opening records: each segment must continue the previous one, and the first one must start the log.</summary>
internal sealed class SegmentOrder(VerifierState state, IReadOnlyList<X509Certificate2> certificates, GapCheck gaps)
{
    /// <summary>Checks a segment's first record, which is null if it is not an opening record.</summary>
    public void BeginSegment(OpeningRecord? opening)
    {
        if (opening is null || opening.Segment != state.Segment)
        {
            state.AddFinding(opening is null ? "a segment does not begin with its opening record" : "a segment has the number of another one");
            state.IsChainKnown = false;
            return;
        }

        if (state.Opening is null)
        {
            BeginLog(opening);
        }
        else
        {
            ContinueLog(state.Opening, opening);
        }

        state.Opening = opening;
        state.IsSegmentClosed = false;
        state.UnsignedMark = null;
        state.Chain = opening.Before;
        state.IsChainKnown = true;
    }

    private void BeginLog(OpeningRecord opening)
    {
        static AuditDigest KeyHashOf(X509Certificate2 certificate) => AuditDigest.From(SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo()));
        state.Signer = certificates.FirstOrDefault(certificate => KeyHashOf(certificate) == opening.SignerSha256);
        if (state.Signer is null)
        {
            state.AddFinding("the log names a signing key that is not in the HSM's certificates");
        }

        var certifiedName = state.Signer?.GetNameInfo(X509NameType.SimpleName, forIssuer: false) ?? "";
        if (certifiedName.StartsWith("HSM:", StringComparison.Ordinal) && certifiedName != $"HSM:{opening.Hsm}")
        {
            state.AddFinding($"the log of {opening.Hsm} is signed with the key of {certifiedName}");
        }

        if (opening.Segment > 1)
        {
            // Earlier segments are missing. LogVerifier.Finish reports that, unless the HSM has logged their deletion.
            state.MissingStart = new(Before: null, After: opening);
            state.RequiredCut = new CutRecord(opening.Segment - 1, opening.FirstSequence - 1, opening.Before, default, Reason: "");
            state.NextSequence = opening.FirstSequence;
            return;
        }

        if (opening.Before != RecordLayout.Origin)
        {
            state.AddFinding("the first segment is not the start of a log");
        }

        gaps.RecordGap(opening);
    }

    private void ContinueLog(OpeningRecord previous, OpeningRecord opening)
    {
        if (opening.Cluster != previous.Cluster || opening.Hsm != previous.Hsm)
        {
            state.AddFinding("a segment belongs to another HSM's log");
        }

        var lacksSegments = opening.Segment != previous.Segment + 1;
        var lacksEndOfPrevious = !state.IsSegmentClosed && opening.Before != state.Chain;
        var isAfterHole = lacksSegments || lacksEndOfPrevious;
        if (isAfterHole && state is { AllowsHoles: true, Break: null } && opening.FirstSequence >= state.NextSequence)
        {
            RecordHole(new LogHole(state.LastGoodHead, opening));
            return;
        }

        if (lacksSegments)
        {
            state.AddFinding(
                Invariant($"segments {previous.Segment + 1} to {opening.Segment - 1} (events {state.NextSequence} to {opening.FirstSequence - 1}) were removed")
            );
            state.NextSequence = opening.FirstSequence;
        }
        else if (state.Break is not null && opening.Before == state.Break.Chain)
        {
            // The HSM resumed at the point where the previous segment breaks off. Its recovery record must confirm this.
            state.IsChainKnown = true;
            state.NextSequence = state.Break.Expected;
        }
        else if (state.IsChainKnown && opening.Before != state.Chain)
        {
            var change =
                opening.FirstSequence > state.NextSequence
                    ? Invariant($"events {state.NextSequence} to {opening.FirstSequence - 1} were removed")
                    : Invariant($"records before event {opening.FirstSequence} were changed in or removed");
            state.AddFinding(Invariant($"{change} from the end of segment {previous.Segment}"));
            state.NextSequence = opening.FirstSequence;
            state.Break = null;
        }
        else
        {
            state.Break = null;
        }

        // A segment without a closing record means a crash, so a recovery record must follow.
        if (!state.IsSegmentClosed)
        {
            state.GapFrom = state.NextSequence;
        }

        gaps.RecordGap(opening);
    }

    // Keep the note's first words: the script verify-logs.py in evidence packages searches for them.
    private void RecordHole(LogHole hole)
    {
        state.Holes.Add(hole);
        state.Notes.Add(
            Invariant($"the copy of {hole.After.Hsm} has a gap before event {hole.After.FirstSequence}: it does not prove events {hole.First} to {hole.Last}")
        );
        state.Cuts.ForgetUnsigned();
        state.NextSequence = hole.After.FirstSequence;
    }
}
