using Strongroom.Wire;

namespace Strongroom.Deployment.Clusters.Approvals;

/// <summary>A change that several admins must approve, as they see it before they sign.</summary>
/// <param name="Target">The name of the user, KMS server or cluster that is changed.</param>
/// <param name="Role">The user's role; null if the target is not a user.</param>
public sealed record ApprovedChange(ApprovedOperation Operation, string Target, Role? Role = null);
