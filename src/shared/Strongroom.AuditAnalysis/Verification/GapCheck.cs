using static Strongroom.Audit.Verification.FindingText;

namespace Strongroom.Audit.Verification;

/// <summary>Checks missing event numbers at a restart of the HSM. A recovery record must explain them.</summary>
internal sealed class GapCheck(VerifierState state)
{
    /// <summary>Remembers a jump in the event numbers at a segment's start.</summary>
    public void RecordGap(OpeningRecord opening)
    {
        if (opening.FirstSequence != state.NextSequence)
        {
            state.GapFrom = state.NextSequence;
            state.NextSequence = opening.FirstSequence;
        }
    }

    /// <summary>Compares a recovery record with the content of the log.</summary>
    public void CheckRecovery(RecoveryRecord recovery)
    {
        var lastKnown = Math.Max(recovery.Known, recovery.Recovered);
        // The gap must begin after the last recovered event, and end with the last event that the HSM knew of.
        var explainsGap = recovery.Recovered == state.GapFrom - 1 && lastKnown == state.NextSequence - 1;
        if (state.GapFrom is not null && !explainsGap)
        {
            ReportUnexplained();
        }
        else if (state.Break is { } chainBreak && chainBreak.SegmentEnd - chainBreak.Offset == recovery.TornBytes)
        {
            // The unreadable bytes are the torn write that the HSM has reported. Withdraw the findings since the break.
            state.Findings.RemoveRange(chainBreak.Findings, state.Findings.Count - chainBreak.Findings);
        }

        state.GapFrom = null;
        state.Break = null;
        if (recovery.Known > recovery.Recovered)
        {
            state.Lost.Add((recovery.Recovered + 1, recovery.Known));
            var loss = Invariant($"events {recovery.Recovered + 1} to {recovery.Known} are lost");
            state.Notes.Add(Invariant($"{loss}: the HSM noticed and logged this when it started at {recovery.Time:yyyy-MM-ddTHH:mm:ssZ}"));
        }

        state.Notes.Add(
            Invariant($"the HSM was not stopped cleanly before {recovery.Time:yyyy-MM-ddTHH:mm:ssZ}; its log was recovered up to event {recovery.Recovered}")
                + (recovery.HostRestarted ? "; the host had restarted, so events of the last second before it may be missing" : "")
                + (recovery.TornBytes > 0 ? Invariant($"; the following {recovery.TornBytes} bytes were unreadable") : "")
        );
    }

    /// <summary>Reports a gap without a recovery record.</summary>
    public void ReportUnexplained()
    {
        if (state.GapFrom is { } firstMissing && firstMissing < state.NextSequence)
        {
            state.AddFinding(DescribeRemoval(firstMissing, state.NextSequence - 1));
        }
        else
        {
            state.AddFinding(
                Invariant($"the previous segment has no end, and the HSM has not logged a reason: records after event {state.NextSequence - 1} were removed")
            );
        }

        state.GapFrom = null;
    }
}
