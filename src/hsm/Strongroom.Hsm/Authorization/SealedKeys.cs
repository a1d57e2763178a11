using System.Globalization;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Strongroom.Hsm.Keys;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.Authorization;

/// <summary>
/// Encrypts and decrypts the keys of objects. For simplicity this includes public keys. A key is encrypted separately inside its object's
/// record, and stays encrypted in memory. The object's handle is authenticated with it, so that an encrypted key can't be moved to another
/// object.
/// </summary>
internal sealed class SealedKeys : IDisposable
{
    private readonly Sealer _tokenObjects;

    // Session objects can outlive a cluster key, and never leave this process. So they have a key of their own.
    private readonly ClusterKeys _processKey;
    private readonly Sealer _sessionObjects;

    // An HMAC of each secret key that was compared. Its key never leaves this process, so it does not help to guess a value.
    private readonly ConditionalWeakTable<HsmObject, byte[]> _fingerprints = [];

    public SealedKeys(ClusterKeys keys)
    {
        _processKey = new(keys.Cluster);
        _processKey.Add(1, SecretBuffer.Random(ClusterKeys.KeyLength));
        _tokenObjects = new(keys, "key");
        _sessionObjects = new(_processKey, "key");
    }

    public byte[] Seal(ObjectHandle handle, KeyMaterial material)
    {
        using SecretBuffer components = material.Encode();
        return SealerOf(handle).Seal(PathOf(handle), version: 0, components.Span);
    }

    /// <summary>Opens the key of an object. The caller must dispose it.</summary>
    /// <exception cref="FormatException">The encrypted data is not the key of this object. The store is damaged.</exception>
    public KeyMaterial Open(HsmObject item)
    {
        byte[] encrypted = item.Sealed ?? throw new FormatException($"The key {item.Handle} has no key bytes.");
        using SecretBuffer components = SealerOf(item.Handle).OpenSecret(PathOf(item.Handle), encrypted);
        return KeyEncoding.Open(components.Span);
    }

    /// <summary>Checks that the key of a token object can be decrypted.</summary>
    /// <exception cref="FormatException">See <see cref="Open"/>.</exception>
    public void CheckDecryptable(HsmObject item) => _tokenObjects.OpenSecret(PathOf(item.Handle), item.Sealed).Dispose();

    /// <summary>Whether two secret keys have the same value. Their key types can differ.</summary>
    public bool HaveSameValue(HsmObject one, HsmObject other) => CryptographicOperations.FixedTimeEquals(FingerprintOf(one), FingerprintOf(other));

    /// <summary>Returns a token object with its key encrypted under the current epoch.</summary>
    public HsmObject Reseal(HsmObject item) => item with { Sealed = _tokenObjects.Reseal(PathOf(item.Handle), item.Sealed) };

    public void Dispose()
    {
        _tokenObjects.Dispose();
        _sessionObjects.Dispose();
        _processKey.Dispose();
    }

    private byte[] FingerprintOf(HsmObject item)
    {
        if (!_fingerprints.TryGetValue(item, out byte[]? fingerprint))
        {
            using var secret = (SecretKey)Open(item);
            using SecretBuffer key = _processKey.Derive("fingerprint", 1); // 1: the process key's only epoch
            fingerprint = new byte[DigestAlgorithm.Sha256.Size];
            HmacSha256.Compute(key.Span, secret.Value, fingerprint);
            _fingerprints.TryAdd(item, fingerprint);
        }

        return fingerprint;
    }

    private Sealer SealerOf(ObjectHandle handle) => handle.IsSession ? _sessionObjects : _tokenObjects;

    private static string PathOf(ObjectHandle handle) => string.Create(CultureInfo.InvariantCulture, $"keys/{handle.Value:x16}");
}
