using Strongroom.Files;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Quorum;

/// <summary>One operation and what it changes. A token that names an operation is valid only for that operation.</summary>
/// <param name="Target">Name of the user, KMS server or cluster that it changes.</param>
/// <param name="Role">The role, if the target is a user. Otherwise None.</param>
public readonly record struct NamedOperation(ApprovedOperation Operation, string Target, Role Role)
{
    /// <summary>The public key that the operation enrols, if it enrols one.</summary>
    public InstanceKey? Key { get; init; }

    /// <summary>Whether the operation enrols a public key, but names none.</summary>
    internal bool LacksKey =>
        Key is null && Operation is ApprovedOperation.EnrolKmsServer or ApprovedOperation.RotateKmsKey or ApprovedOperation.EnrolKeyPartner;

    /// <summary>The target as approvers see and sign it.</summary>
    internal string SignedTarget => OperationTexts.Target(Target, Key?.ToArray());

    /// <summary>An operation on a user, whose name may be given in upper case too.</summary>
    public static NamedOperation OnUser(ApprovedOperation operation, string name, Role role)
    {
        ArgumentNullException.ThrowIfNull(name);
        return new(operation, name.ToLowerInvariant(), role);
    }

    /// <summary>The deletion of a crypto-user whose keys are given to another one.</summary>
    public static NamedOperation OnKeyOwner(string name, string newOwner) =>
        OnUser(ApprovedOperation.DeleteKeyOwner, $"{name} {newOwner}", Identifiers.Role.CryptoUser);

    /// <summary>A change of a crypto-user's password, after which the old password stays valid for some seconds.</summary>
    public static NamedOperation OnOverlap(string name, ulong seconds) =>
        OnUser(ApprovedOperation.ReplacePassword, $"{name} {seconds}", Identifiers.Role.CryptoUser);

    /// <summary>A new password, with everything else that the request changes.</summary>
    public static NamedOperation OnPassword(string name, Role role, KeyServices withdrawn) =>
        OnUser(
            ApprovedOperation.ChangePassword,
            OperationTexts.PasswordTarget(name, withdrawn.HasFlag(KeyServices.Approvals), withdrawn.HasFlag(KeyServices.MultiFactor)),
            role
        );

    /// <summary>Describes which of a user's keys are removed; null if none is.</summary>
    internal static string? Describe(KeyServices withdrawn) =>
        OperationTexts.RemovedKeys(withdrawn.HasFlag(KeyServices.Approvals), withdrawn.HasFlag(KeyServices.MultiFactor));

    /// <summary>
    /// Whether a token for this operation also permits <paramref name="wanted"/>. A token without a key permits any key.
    /// Approvers see it as "ANY key".
    /// </summary>
    internal bool Covers(NamedOperation? wanted) => wanted is { } other && (this == other || this == other with { Key = null });
}
