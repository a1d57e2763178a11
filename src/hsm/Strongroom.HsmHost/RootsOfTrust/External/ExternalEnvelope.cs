namespace Strongroom.HsmHost.RootsOfTrust.External;

/// <summary>Lets an external key open a backup. It does not name the key, because a backup must not choose a module or an endpoint.</summary>
/// <param name="Format">1. Backups with another format are opened with their shares.</param>
/// <param name="Wrapped">A secret, encrypted under the external key.</param>
/// <param name="SealedKey">The root key, encrypted under that secret.</param>
internal sealed record ExternalEnvelope(int Format, byte[] Wrapped, byte[] SealedKey)
{
    /// <summary>Returns the root key, or null if the secret is wrong.</summary>
    public RootKey? TryOpen(ReadOnlySpan<byte> secret, string hsm)
    {
        using var wrapping = secret.Length == Aead.KeySize ? new RootKey(SecretBuffer.CopyOf(secret), hsm) : null;
        return wrapping?.TryOpen(PassphraseRootOfTrust.Item, SealedKey) is { } key ? new RootKey(key, hsm) : null;
    }
}
