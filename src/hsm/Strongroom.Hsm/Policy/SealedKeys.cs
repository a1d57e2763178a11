using System.Globalization;
using Strongroom.Hsm.Keys;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.Policy;

/// <summary>
/// Encrypts and decrypts the keys of objects. For simplicity this includes public keys. A key is encrypted separately inside its object's
/// record, and stays encrypted in memory. The object's handle is authenticated with it, so that an encrypted key can't be moved to another
/// object.
/// </summary>
internal sealed class SealedKeys(ClusterKeys keys) : IDisposable
{
    private readonly Sealer _sealer = new(keys, "key");

    public byte[] Seal(ObjectHandle handle, KeyMaterial material)
    {
        using SecretBuffer components = material.Encode();
        return _sealer.Seal(PathOf(handle), 0, components.Span);
    }

    /// <summary>Opens the key of an object. The caller must dispose it.</summary>
    /// <exception cref="FormatException">The encrypted data is not the key of this object. The store is damaged.</exception>
    public KeyMaterial Open(HsmObject item)
    {
        using SecretBuffer components = _sealer.OpenSecret(
            PathOf(item.Handle),
            item.Sealed ?? throw new FormatException($"The key {item.Handle} has no key bytes.")
        );
        return KeyEncoding.Open(components.Span);
    }

    public void Dispose() => _sealer.Dispose();

    private static string PathOf(ObjectHandle handle) => string.Create(CultureInfo.InvariantCulture, $"keys/{handle.Value:x16}");
}
