using static Strongroom.Audit.Verification.FindingText;

namespace Strongroom.Audit.Verification;

/// <summary>Checks missing event numbers at a restart of the HSM. A recovery record must explain them.</summary>
internal sealed class GapCheck(VerifierState state)
{
    /// <summary>
    /// Notes that a segment starts with another event number than expected. This is correct if a recovery record states that the events
    /// between them were lost.
    /// </summary>
    public void NoteGap(OpeningRecord opening)
    {
        if (opening.FirstSequence != state.Expected)
        {
            state.GapFrom = state.Expected;
            state.Expected = opening.FirstSequence;
        }
    }

    /// <summary>Compares a recovery record with the content of the log.</summary>
    public void Explain(RecoveryRecord r)
    {
        var lost = r.Known > r.Recovered;
        if (state.GapFrom is { } from && (r.Recovered != from - 1 || (lost ? r.Known : r.Recovered) != state.Expected - 1))
        {
            Unexplained();
        }
        else if (state.Break is not null && state.Break.SegmentEnd - state.Break.Offset == r.TornBytes)
        {
            state.Findings.RemoveRange(state.Break.Findings, state.Findings.Count - state.Break.Findings);
        }

        state.GapFrom = null;
        state.Break = null;
        if (lost)
        {
            state.Lost.Add((r.Recovered + 1, r.Known));
            state.Notes.Add(
                Invariant($"events {r.Recovered + 1} to {r.Known} are lost: the HSM noticed and logged this when it started at {r.Time:yyyy-MM-ddTHH:mm:ssZ}")
            );
        }

        state.Notes.Add(
            Invariant($"the HSM was not stopped cleanly before {r.Time:yyyy-MM-ddTHH:mm:ssZ}; its log was recovered up to event {r.Recovered}")
                + (r.HostRestarted ? "; the host had restarted, so events of the last second before it may be missing" : "")
                + (r.TornBytes > 0 ? Invariant($"; the following {r.TornBytes} bytes were unreadable") : "")
        );
    }

    /// <summary>Reports a gap without a recovery record.</summary>
    public void Unexplained()
    {
        if (state.GapFrom < state.Expected)
        {
            state.Fault(Removal(state.GapFrom.Value, state.Expected - 1));
        }
        else
        {
            state.Fault(
                Invariant($"the previous segment has no end, and the HSM has not logged a reason: records after event {state.Expected - 1} were removed")
            );
        }

        state.GapFrom = null;
    }
}
