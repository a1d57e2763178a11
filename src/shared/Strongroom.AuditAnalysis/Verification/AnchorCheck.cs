using System.Security.Cryptography.X509Certificates;
using static Strongroom.Audit.Verification.FindingText;

namespace Strongroom.Audit.Verification;

/// <summary>Compares a log with anchors: heads kept elsewhere. Only they reveal a cut end or a replaced log.</summary>
internal sealed class AnchorCheck(IReadOnlyList<X509Certificate2> certificates, IReadOnlyList<AuditHead> anchors)
{
    private readonly HashSet<AuditHead> _matched = [];

    /// <summary>Call this after each record. It remembers the anchors that have this value of the chain.</summary>
    public void RecordMatches(AuditDigest chain)
    {
        for (var i = 0; i < anchors.Count; i++)
        {
            if (anchors[i].Chain == chain)
            {
                _matched.Add(anchors[i]);
            }
        }
    }

    /// <summary>Called after the last record. Reports anchors that do not match the log.</summary>
    public void Report(VerifierState state)
    {
        foreach (var anchor in anchors)
        {
            if (FindFault(anchor, state) is { } fault)
            {
                state.AddFinding(fault);
            }
            else
            {
                state.Notes.Add(DescribeAccepted(anchor, state));
            }
        }
    }

    private string? FindFault(AuditHead anchor, VerifierState state)
    {
        if (state.Opening is not null && (anchor.Hsm != state.Opening.Hsm || anchor.Cluster != state.Opening.Cluster))
        {
            return Invariant($"the anchor is from {anchor.Hsm}, but this log is from {state.Opening.Hsm}");
        }

        // An empty log names no signer.
        var isSigned = state.Signer is { } signer ? anchor.IsSignedBy(signer) : certificates.Any(anchor.IsSignedBy);
        if (!isSigned)
        {
            return "the anchor was not signed by this HSM";
        }

        if (anchor.Sequence >= state.NextSequence)
        {
            return Invariant(
                $"the end of the log was removed: events {state.NextSequence} to {anchor.Sequence} are missing, but the HSM has signed them at {anchor.Time:yyyy-MM-ddTHH:mm:ss.ffffffZ}"
            );
        }

        var isMissingFromCopy = IsInHole(anchor, state) || WasRemoved(anchor, state) || WasLost(anchor, state);
        return _matched.Contains(anchor) || isMissingFromCopy
            ? null
            : Invariant($"the anchor was signed for another log: the events up to {anchor.Sequence} are different");
    }

    private static string DescribeAccepted(AuditHead anchor, VerifierState state)
    {
        if (IsInHole(anchor, state))
        {
            return Invariant($"the anchor (event {anchor.Sequence}) is in a gap of this copy");
        }

        if (WasRemoved(anchor, state))
        {
            return Invariant($"the anchor (event {anchor.Sequence}) is older than the first event in the log");
        }

        if (WasLost(anchor, state))
        {
            return Invariant($"the anchor (event {anchor.Sequence}) is for one of the events that the HSM has lost");
        }

        return Invariant($"the anchor (event {anchor.Sequence}, signed at {anchor.Time:yyyy-MM-ddTHH:mm:ss.ffffffZ}) matches this log");
    }

    // Whether the anchor is older than the last event that is missing from the log's start.
    // LogVerifier.Finish checks why those events are missing.
    private static bool WasRemoved(AuditHead anchor, VerifierState state) => state.RequiredCut is not null && anchor.Sequence < state.RequiredCut.Through;

    private static bool WasLost(AuditHead anchor, VerifierState state) => state.Lost.Any(range => anchor.Sequence >= range.From && anchor.Sequence <= range.To);

    private static bool IsInHole(AuditHead anchor, VerifierState state) => state.Holes.Exists(hole => hole.Contains(anchor.Sequence));
}
