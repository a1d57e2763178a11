using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Mechanisms.Aes;
using Strongroom.Hsm.Settings;

namespace Strongroom.Hsm.Authorization;

/// <summary>
/// Decides whether a key can protect other keys and recover them, under the setting wrap-with-trusted. Its past is read from attributes that
/// never change, and that earlier releases enforce too. So it does not matter when or where the key was generated, copied or restored.
/// </summary>
internal sealed class KeyHistory(TokenObjects objects, Func<ClusterSettings> settings)
{
    /// <summary>Returns why a key can't be marked as trusted in this cluster, or null if it can.</summary>
    /// <param name="item">The object as it would be stored.</param>
    public Cause? RefuseTrustMark(HsmObject item) => settings().WrapWithTrusted && item.Has(ObjectFlags.Trusted) ? FindFlaw(item) : null;

    /// <summary>Returns the handles of trusted keys that today's rules would not allow to become trusted.</summary>
    public IEnumerable<string> FindOlderTrustedKeys() =>
        from key in objects.TrustedKeys
        where settings().WrapWithTrusted
        where FindFlaw(key) is not null
        select $"0x{key.Handle.Value:x16}";

    private Cause? FindFlaw(HsmObject item) => FindOriginFlaw(item) ?? FindRecoveryFlaw(item);

    // If the cluster has matching unwrapping keys, at least one must be able to recover everything this key wraps.
    private Cause? FindRecoveryFlaw(HsmObject item)
    {
        HsmObject[] unwrapping = objects.UnwrappingKeysOf(item);
        return unwrapping.Length == 0 || Array.Exists(unwrapping, key => EscrowAttributes.CanRecover(key, item)) ? null : Refusals.TrustNeedsUnwrapping;
    }

    private Cause? FindOriginFlaw(HsmObject item)
    {
        if (item.Class == ObjectClass.SecretKey)
        {
            return FindSecretKeyFlaw(item);
        }

        // Only pairs that were generated here can be checked. For an imported public key, the approving admins must
        // check who has the private key.
        if (item.KeyType == KeyType.Rsa && item.Has(ObjectFlags.Local) && !HasUnextractableHalf(item))
        {
            return Refusals.TrustNeedsHiddenHalf;
        }

        return null;
    }

    private static Cause? FindSecretKeyFlaw(HsmObject key)
    {
        // CKA_LOCAL is not enough, because earlier releases set it for keys from a password.
        if (key.GetNumber(AttributeType.KeyGenMechanism) != Pkcs11.Ckm.AesKeyGen || !key.Has(ObjectFlags.NeverExtractable))
        {
            return Refusals.TrustNeedsRandomKey;
        }

        // The key must allow only AES key wrap. Flags such as CKA_ENCRYPT prove nothing: the owner can change them.
        bool onlyWraps = MechanismCatalog.All.Where(mechanism => key.AllowsMechanism(mechanism.Number)).All(mechanism => mechanism is AesKeyWrapMechanism);
        return onlyWraps ? null : Refusals.TrustNeedsWrappingKey;
    }

    private bool HasUnextractableHalf(HsmObject publicKey) => objects.PrivateHalvesOf(publicKey).Any(half => half.Has(ObjectFlags.NeverExtractable));
}
