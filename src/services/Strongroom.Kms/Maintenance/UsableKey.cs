namespace Strongroom.Kms.Maintenance;

/// <summary>A KMS key with which a user may encrypt, sign, or do another cryptographic operation.</summary>
/// <param name="Through">What gives the permissions: policies, a grant or a KMIP client.</param>
/// <param name="Conditions">In words. Empty if there are none.</param>
public sealed record UsableKey(string Arn, string[] Aliases, string State, string[] Operations, string[] Through, string Conditions)
{
    /// <summary>Whether somebody else may use it, apart from its administrators. Null if that was not checked.</summary>
    public bool? HasOtherUsers { get; init; }
}
