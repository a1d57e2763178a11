using Strongroom.Crypto;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;

namespace Strongroom.Hsm.Mechanisms;

/// <summary>The family of HMACs (FIPS 198-1). In FIPS mode, a key that creates new HMACs must have at least 112 bits (SP 800-131A 10).</summary>
public abstract class HmacMechanism : MacMechanism
{
    public sealed override KeySizes KeySizes => KeySizes.Secret;

    /// <summary>The hash function.</summary>
    protected abstract DigestAlgorithm Hash { get; }

    /// <summary>The key type for this hash function. The mechanism accepts it, and also CKK_GENERIC_SECRET.</summary>
    protected abstract KeyType OwnKeyType { get; }

    /// <summary>The hash function, if a derivation can use this mechanism as its pseudo-random function; null for a _GENERAL mechanism.</summary>
    internal DigestAlgorithm? PseudoRandomFunction => IsGeneral ? null : Hash;

    protected sealed override int FullSize => Hash.Size;

    protected sealed override MacStream Start(SecretKey key) => MacStream.Hmac(Hash, key.Value);

    protected sealed override bool AcceptsKey(Use use, ObjectClass objectClass, KeyType type) =>
        objectClass == ObjectClass.SecretKey && (type == KeyType.GenericSecret || type == OwnKeyType);

    protected sealed override Outcome CheckCall(Use use, in MechanismCall call, KeyMaterial key, ClusterMode mode) =>
        mode == ClusterMode.Fips && use == Use.Sign && key.Bits < FewestApprovedBits ? MechanismRefusals.KeySize : base.CheckCall(use, call, key, mode);
}
