namespace Strongroom.Hsm.Quorum;

/// <summary>One operation and what it changes. A token that names an operation is valid only for that operation.</summary>
/// <param name="Target">Name of the user, KMS server or cluster that it changes.</param>
/// <param name="Role">The role, if the target is a user. Otherwise None.</param>
public readonly record struct NamedOperation(ApprovedOperation Operation, string Target, Role Role)
{
    /// <summary>An operation on a user, whose name may be given in upper case too.</summary>
    public static NamedOperation OnUser(ApprovedOperation operation, string name, Role role)
    {
        ArgumentNullException.ThrowIfNull(name);
        return new(operation, name.ToLowerInvariant(), role);
    }

    /// <summary>The deletion of a crypto-user whose keys are given to another one.</summary>
    public static NamedOperation OnKeyOwner(string name, string newOwner) =>
        OnUser(ApprovedOperation.DeleteKeyOwner, $"{name} {newOwner}", Identifiers.Role.CryptoUser);

    /// <summary>A new password for a crypto-user whose present one stays valid for some time.</summary>
    public static NamedOperation OnOverlap(string name, ulong seconds) =>
        OnUser(ApprovedOperation.ReplacePassword, $"{name} {seconds}", Identifiers.Role.CryptoUser);
}
