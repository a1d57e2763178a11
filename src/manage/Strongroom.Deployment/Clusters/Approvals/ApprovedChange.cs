using Strongroom.Wire;

namespace Strongroom.Deployment.Clusters.Approvals;

/// <summary>A change that several admins must approve, as they see it before they sign.</summary>
/// <param name="Target">The name of the user, KMS server or cluster that is changed.</param>
/// <param name="Role">The user's role; null if the target is not a user.</param>
public sealed record ApprovedChange(ApprovedOperation Operation, string Target, Role? Role = null)
{
    /// <summary>The public key that the change enrols. Empty if it enrols none.</summary>
    public ReadOnlyMemory<byte> Key { get; init; }

    /// <summary>Returns the operation of a request that lets this admin make the change.</summary>
    public string OperationTextOf(string admin) =>
        OperationTexts.Operation(
            admin.ToLowerInvariant(),
            Operation.ToString(),
            (int)(Role ?? 0),
            OperationTexts.Target(Role is null ? Target : Target.ToLowerInvariant(), Key.Span)
        );
}
