using Strongroom.Hsm.KmsKeys;

namespace Strongroom.HsmHost.Identity;

/// <summary>
/// The keys of the KMS's token epochs in an HSM's state directory and in backups. The item is encrypted. The keys are not stored anywhere
/// else, so a key that is destroyed here is gone.
/// </summary>
internal sealed class TokenKeyItem(StateDirectory state, RootKey root) : ITokenKeyFile
{
    public const string Name = "kms-keys.sealed";

    /// <exception cref="StateException">The item was changed.</exception>
    public SecretBuffer? Read() => state.Has(Name) ? state.ReadSealed(root, Name) : null;

    public void Write(ReadOnlySpan<byte> keys) => state.WriteSealed(root, Name, keys);
}
