namespace Strongroom.Aws;

/// <summary>
/// Numbers the materials of KMS keys, starting with 1. AWS's API has no such numbers, but Vault's clients expect them. The methods check
/// no permission, so call them only for a key that the KMS has just described or used for the caller.
/// </summary>
public interface IKeyVersions
{
    /// <summary>Returns when each version of a key began to encrypt, oldest first. Empty if the key is unknown or has no material.</summary>
    IReadOnlyList<DateTimeOffset> DatesOf(string region, string keyId);

    /// <summary>Returns the days between automatic rotations of a key; null if it does not rotate automatically.</summary>
    int? RotationDaysOf(string region, string keyId);

    /// <summary>Returns the version that has encrypted a symmetric ciphertext; null if another deployment has encrypted it.</summary>
    int? VersionOf(string region, ReadOnlySpan<byte> ciphertext);
}
