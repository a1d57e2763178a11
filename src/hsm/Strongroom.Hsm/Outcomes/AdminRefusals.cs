using Strongroom.Files;

namespace Strongroom.Hsm.Outcomes;

/// <summary>Refusals that say which approvals are missing. Clients of 0.11.0 recognize these texts, so they must not change.</summary>
public static class AdminRefusals
{
    public static Cause SecondFactorMissing(string admin, string statement) =>
        new(Refusals.MfaNeeded.Rv, $"{admin} has a second factor: also sign the SHA-256 of '{statement}' with its key", Code: CauseCode.SecondFactorMissing);

    public static Cause TooFew(int needed) => new(Rv.FunctionRejected, $"approval by {needed} different admin(s) is needed", Code: CauseCode.TooFewAdmins);

    public static Cause TooFewToAccept(int needed) =>
        new(Rv.FunctionRejected, $"the cluster's quorum requires approvals from {needed} different admins", Code: CauseCode.TooFewAdmins);

    public static Cause RequestWaits(ulong number, string operations, int missing) =>
        new(
            Rv.FunctionRejected,
            $"request {number} (code {OperationTexts.Code(operations)}) waits for {missing} more admin(s)",
            Code: CauseCode.ApprovalPending
        );

    /// <summary>Like the other overload, but lists all requests of a long operation, so admins can approve them at once.</summary>
    public static Cause RequestWaits(ulong number, string part, int missing, string operation)
    {
        Cause refusal = RequestWaits(number, part, missing);
        string[] codes = [.. OperationTexts.Split(operation).Select(OperationTexts.Code)];
        string note = $"The change is long, so it has {codes.Length} requests: {string.Join(", ", codes)}";
        return codes.Length == 1 ? refusal : refusal with { Text = $"{refusal.Text}. {note}" };
    }

    /// <summary>
    /// Prefixes a "request waits" refusal with the words that CloudHSM's scripts look for. Also changes "waits" to "now
    /// waits". Otherwise clients of 0.11.0 would match the text and report ApprovalPending instead of ApprovalNeeded.
    /// </summary>
    public static Cause Requested(Cause waits) =>
        waits with
        {
            Text = $"Quorum approval is required for this operation: {waits.Text.Replace(") waits", ") now waits", StringComparison.Ordinal)}",
            Code = CauseCode.ApprovalNeeded,
        };

    public static Cause NotRequested(Cause fault) =>
        Refusals.QuorumNeeded with
        {
            Text = $"{Refusals.QuorumNeeded.Text}, but no request was opened: {fault.Text}",
        };

    public static Cause NameAdmin(string admin, Cause refusal) => refusal with { Text = $"{refusal.Text} (for {admin})" };

    /// <summary>Names a refused credential by its position, because an unknown name may be a password.</summary>
    public static Cause WrongAdmin(int index) => NameAdmin($"admin number {index + 1} of the command", Refusals.NoSuchAdmin);
}
