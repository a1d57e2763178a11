namespace Strongroom.Aws.Identities;

/// <summary>A user, group or role.</summary>
public interface IPolicyHolder : IIamEntity
{
    /// <summary>Only the inline policies. <see cref="ManagedPolicyChanges.PoliciesOf"/> also returns the attached ones.</summary>
    UserPolicy[] Policies { get; }

    /// <summary>The ARNs of the attached managed policies. Null if there are none.</summary>
    string[]? Attached { get; }
}
