using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Strongroom.Audit.Verification;

/// <param name="CompleteUpTo">The newest head up to which all records exist, are unchanged and are signed; null if there is none.</param>
/// <param name="LastSequence">Number of the last event that was read.</param>
/// <param name="Findings">Errors in the order of the log; at most <see cref="LogVerifier.MaxFindings"/>.</param>
/// <param name="Notes">Important facts that are not errors: deleted segments, restarts, and logged losses.</param>
public sealed record VerificationReport(AuditHead? CompleteUpTo, ulong LastSequence, IReadOnlyList<Finding> Findings, IReadOnlyList<string> Notes)
{
    /// <summary>Whether the HSM itself has logged that events were lost.</summary>
    public bool HasLostEvents { get; init; }

    /// <summary>The given certificate whose key the log names as its signer. Null if there is none.</summary>
    public X509Certificate2? Signer { get; init; }

    /// <summary>The events before <see cref="CompleteUpTo"/> that this copy lacks without a fault. The caller must show them.</summary>
    public IReadOnlyList<LogHole> Holes { get; init; } = [];

    /// <summary>The events that this copy lacks without a fault: its beginning, and the <see cref="Holes"/>.</summary>
    public IReadOnlyList<LogGap> Gaps { get; init; } = [];

    /// <summary>Whether nothing was changed, removed or inserted.</summary>
    public bool IsIntact => Findings.Count == 0;

    /// <summary>Returns a text for people. The first line states whether the log is complete, and up to which event.</summary>
    public override string ToString()
    {
        var text = new StringBuilder();
        var signed = CompleteUpTo is null
            ? "no part of the log is signed"
            : string.Create(
                CultureInfo.InvariantCulture,
                $"complete up to {CompleteUpTo.Sequence}, signed at {CompleteUpTo.Time:yyyy-MM-ddTHH:mm:ss.ffffffZ} by {CompleteUpTo.Hsm}"
            );
        text.Append(IsIntact ? "OK: " : "NOT INTACT: ").AppendLine(signed);
        foreach (var finding in Findings)
        {
            text.Append("  fault: ").Append(finding).AppendLine();
        }

        var lastSigned = CompleteUpTo?.Sequence ?? 0;
        if (IsIntact && LastSequence > lastSigned)
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"  note: events {lastSigned + 1} to {LastSequence} are part of the hash chain but not signed yet");
        }

        foreach (var note in Notes)
        {
            text.Append("  note: ").AppendLine(note);
        }

        return text.ToString().TrimEnd();
    }
}
