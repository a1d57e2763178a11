using Strongroom.Hsm.Mechanisms;

namespace Strongroom.Hsm.Policy;

/// <summary>
/// Implements the cluster's setting wrap-with-trusted: sensitive keys can only be wrapped with keys that an admin has marked as trusted
/// (CKA_TRUSTED). To protect them, nobody must be able to get a wrapped key in plaintext. So a trusted secret key can only wrap and unwrap.
/// It can't be copied or wrapped itself, and every unwrapped key must be sensitive. Derivation needs no rule, because no mechanism of this
/// HSM returns bytes of the base key.
/// </summary>
internal sealed class TrustedWrapping(Func<ClusterSettings> settings)
{
    /// <summary>Returns why a key can't be wrapped with this wrapping key, or null if it can.</summary>
    public Cause? RefuseExport(HsmObject item, HsmObject wrapping) =>
        !settings().WrapWithTrusted ? null
        : IsTrustedSecret(item) ? Refusals.TrustedKeyOnlyWraps
        : item.Has(ObjectFlags.Sensitive) && !wrapping.Has(ObjectFlags.Trusted) ? Refusals.ClusterWrapsUnderTrustedOnly
        : null;

    /// <summary>Returns why a key can't be used in this way, or null if it can.</summary>
    /// <param name="mechanism">The mechanism. Null for digesting the value of a key, which is refused because a dictionary attack could
    /// find the key from its digest.</param>
    public Cause? RefuseUse(HsmObject item, Use use, ulong? mechanism) =>
        !settings().WrapWithTrusted ? null
        : mechanism is not { } number
            ? item.Has(ObjectFlags.Sensitive) ? Refusals.SensitiveNotDigested
                : null
        : use is Use.Wrap or Use.Unwrap
            ? item.Has(ObjectFlags.Trusted) && MechanismCatalog.Find(number, use) is not { HidesWrappedKeys: true } ? Refusals.TrustedKeyWrapsSafely
                : null
        : IsTrustedSecret(item) ? Refusals.TrustedKeyOnlyWraps
        : null;

    /// <summary>Returns why a key can't be copied, or null if it can.</summary>
    public Cause? RefuseCopy(HsmObject item) => settings().WrapWithTrusted && IsTrustedSecret(item) ? Refusals.TrustedKeyOnlyWraps : null;

    /// <summary>Returns why a key can't be unwrapped with these flags, or null if it can.</summary>
    public Cause? RefuseUnwrapped(ObjectFlags flags) =>
        settings().WrapWithTrusted && (flags & ObjectFlags.Sensitive) == 0 ? Refusals.UnwrappedIsSensitive : null;

    // Only secret keys: other uses of a public key reveal nothing about the keys that it wraps.
    private static bool IsTrustedSecret(HsmObject item) => item.Has(ObjectFlags.Trusted) && item.Class == ObjectClass.SecretKey;
}
