namespace Strongroom.Hsm.SharedRecords;

/// <summary>The approvals that a change of a shared record needs under a quorum.</summary>
/// <param name="OperationText">The text that admins must approve. Null if the change needs no approvals.</param>
/// <param name="IsStep">Whether the change is one step of a procedure that opens its own request. It then does not use the approval up.</param>
/// <param name="Refusal">Why the change is refused in any case.</param>
internal sealed record Requirement(string? OperationText = null, bool IsStep = false, Cause? Refusal = null)
{
    public static Requirement None { get; } = new();

    /// <summary>Further changes that belong in the same commit.</summary>
    public Store.Commits.Change[] Changes { get; init; } = [];
}
