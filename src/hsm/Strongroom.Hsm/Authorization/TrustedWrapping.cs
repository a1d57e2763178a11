using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Settings;

namespace Strongroom.Hsm.Authorization;

/// <summary>
/// Implements the cluster's setting wrap-with-trusted: sensitive keys can only be wrapped with keys that an admin has marked as trusted
/// (CKA_TRUSTED). To protect them, nobody must be able to get a wrapped key in plaintext. So a trusted secret key can only wrap and unwrap.
/// It can't be read, copied or wrapped itself, and every unwrapped key must be sensitive. The same applies to each key with the value of a
/// trusted AES key, such as an earlier copy, and to the private half of a trusted RSA key. Only an admin can end this protection.
/// The wrapped keys must also stay recoverable, so the owner can't destroy or disable the key that unwraps them.
/// Derivation needs no rule, because no mechanism of this HSM returns bytes of the base key.
/// </summary>
internal sealed class TrustedWrapping(Func<ClusterSettings> settings, TokenObjects tokenObjects, SealedKeys sealedKeys)
{
    public KeyHistory History { get; } = new(tokenObjects, settings);

    /// <summary>Returns why a key can't be wrapped with this wrapping key, or null if it can.</summary>
    public Cause? RefuseExport(HsmObject item, HsmObject wrapping)
    {
        if (!settings().WrapWithTrusted)
        {
            return null;
        }

        if (RefuseTrustedValue(item, Refusals.TrustedKeyOnlyWraps) is { } refusal)
        {
            return refusal;
        }

        if (item.Has(ObjectFlags.Sensitive) && !wrapping.Has(ObjectFlags.Trusted))
        {
            return Refusals.ClusterWrapsUnderTrustedOnly;
        }

        return item.NeedsApprovals && !KeepsQuorum(item, wrapping) ? Refusals.WrappingLosesQuorum : null;
    }

    /// <summary>Returns why a key can't be used in this way, or null if it can.</summary>
    /// <param name="mechanism">The mechanism. Null for digesting the value of a key, which is refused because a dictionary attack could
    /// find the key from its digest.</param>
    public Cause? RefuseUse(HsmObject item, Use use, ulong? mechanism)
    {
        if (!settings().WrapWithTrusted)
        {
            return null;
        }

        if (IsTrustedPrivateHalf(item))
        {
            return use == Use.Unwrap && mechanism == Pkcs11.Ckm.RsaAesKeyWrap ? null : Refusals.TrustedPairOnlyUnwraps;
        }

        if (mechanism is not { } number)
        {
            return item.Has(ObjectFlags.Sensitive) ? Refusals.SensitiveNotDigested : RefuseTrustedValue(item, Refusals.TrustedKeyOnlyWraps);
        }

        if (use is not (Use.Wrap or Use.Unwrap))
        {
            return RefuseTrustedValue(item, Refusals.TrustedKeyOnlyWraps);
        }

        // Don't wrap with OAEP: the private half of a trusted pair unwraps only with RSA-AES.
        if (number == Pkcs11.Ckm.RsaPkcsOaep && item.Has(ObjectFlags.Trusted) && tokenObjects.PrivateHalvesOf(item).Any())
        {
            return Refusals.TrustedPairNeedsRsaAes;
        }

        if (MechanismCatalog.Find(number, use) is { HidesWrappedKeys: true })
        {
            return null;
        }

        // GCM's hash key is an encrypted block of zeros. A user who has ever computed that block can forge tags, and
        // so can shorten a wrapped key to guess its bytes.
        if (use == Use.Unwrap && number == Pkcs11.Ckm.CloudhsmAesGcm)
        {
            return settings().TrustedGcmUnwrap ? null : RefuseTrustedValue(item, Refusals.TrustedGcmUnwrapOff);
        }

        return item.Has(ObjectFlags.Trusted) ? Refusals.TrustedKeyWrapsSafely : RefuseTrustedValue(item, Refusals.TrustedKeyWrapsSafely);
    }

    /// <summary>Returns why a key can't be marked as trusted, or null. A trusted key is not checked again.</summary>
    public Cause? RefuseTrustMark(HsmObject item, HsmObject changed) => item.Has(ObjectFlags.Trusted) ? null : History.RefuseTrustMark(changed);

    /// <summary>Refuses a short GCM tag for a trusted key.</summary>
    /// <remarks>Forging short tags reveals the hash key (SP 800-38D, appendix C).</remarks>
    public Cause? RefuseShortTag(HsmObject item, in MechanismCall call) =>
        settings() is { WrapWithTrusted: true, ShortWrapTags: false } && call.Number == Pkcs11.Ckm.CloudhsmAesGcm && call.Bits < 128
            ? RefuseTrustedValue(item, Refusals.TrustedKeyNeedsFullTag)
            : null;

    /// <summary>Returns why a key can't be copied or read, or null if it can.</summary>
    public Cause? RefuseCopy(HsmObject item) => settings().WrapWithTrusted ? RefuseTrustedValue(item, Refusals.TrustedKeyOnlyWraps) : null;

    /// <summary>Whether admins must approve a new user of this key, because that user could unwrap all keys that a trusted key has wrapped.</summary>
    public bool NeedsAdminsToShare(HsmObject item) => RefuseCopy(item) is not null;

    /// <summary>Returns why a key can't be unwrapped with these flags, or null if it can.</summary>
    public Cause? RefuseUnwrapped(ObjectFlags flags) =>
        settings().WrapWithTrusted && (flags & ObjectFlags.Sensitive) == 0 ? Refusals.UnwrappedIsSensitive : null;

    /// <summary>Returns why the owner can't change an object in this way, or null if the owner can.</summary>
    public Cause? RefuseChange(HsmObject item, HsmObject changed)
    {
        if (!settings().WrapWithTrusted)
        {
            return null;
        }

        if (item.Has(ObjectFlags.Trusted) && !changed.Has(ObjectFlags.Trusted))
        {
            return Refusals.AdminClearsTrusted;
        }

        if (IsRecoveryKey(item) && !EscrowAttributes.Permits(item, changed))
        {
            return Refusals.TrustedKeyNotChanged;
        }

        return null;
    }

    /// <summary>Refuses to destroy a trusted key or its private half. Otherwise, its copies could decrypt.</summary>
    public Cause? RefuseDestruction(HsmObject item)
    {
        if (settings().WrapWithTrusted && IsRecoveryKey(item))
        {
            return Refusals.TrustedKeyNotDestroyed;
        }

        return null;
    }

    // A wrapped key loses its quorum values. So each key that can unwrap it must need at least as many approvals.
    private bool KeepsQuorum(HsmObject item, HsmObject wrapping) =>
        wrapping.Has(ObjectFlags.Trusted) && Array.TrueForAll(tokenObjects.UnwrappingKeysOf(wrapping), key => key.HighestQuorum >= item.HighestQuorum);

    // Whether wrapped keys depend on this key: a trusted AES or RSA key, or the stored private half of a trusted key.
    private bool IsRecoveryKey(HsmObject item)
    {
        if (item.Has(ObjectFlags.Token) && IsTrustedPrivateHalf(item))
        {
            return true;
        }

        return item.Has(ObjectFlags.Trusted) && item.KeyType is KeyType.Aes or KeyType.Rsa;
    }

    // Whether this is the private key of a trusted RSA key. It must not unwrap with OAEP, because that would
    // reveal the temporary AES key of a CKM_RSA_AES_KEY_WRAP blob.
    private bool IsTrustedPrivateHalf(HsmObject item) => Array.Exists(tokenObjects.TrustedKeys, item.IsPrivateHalfOf);

    // Refuses a trusted secret key, a key with the same value, and the private half of a trusted key. A public key
    // reveals nothing. Values are compared, because copied, unwrapped or imported keys have no link to the original.
    private Cause? RefuseTrustedValue(HsmObject item, Cause refusal)
    {
        if (item.Class != ObjectClass.SecretKey)
        {
            return IsTrustedPrivateHalf(item) ? Refusals.TrustedPairOnlyUnwraps : null;
        }

        try
        {
            bool isTrusted = item.Has(ObjectFlags.Trusted);
            foreach (HsmObject trusted in tokenObjects.TrustedKeys)
            {
                if (trusted.KeyType == KeyType.Aes)
                {
                    isTrusted |= sealedKeys.HaveSameValue(item, trusted);
                }
            }

            return isTrusted ? refusal : null;
        }
        catch (SecretArenaFullException)
        {
            return KeyRefusals.ArenaFull;
        }
    }
}
