using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms.Ec;

/// <summary>
/// CKM_EC_EDWARDS_KEY_PAIR_GEN generates Ed25519 keys (PKCS#11 3.2, 6.3.10; FIPS 186-5 A.2.3).
/// CKM_EC_MONTGOMERY_KEY_PAIR_GEN generates X25519 keys (RFC 7748), which SP 800-56A does not approve.
/// CKA_EC_PARAMS must name the curve, although each mechanism has only one.
/// </summary>
public sealed class RawKeyPairGeneration(ulong number, string name, KeyType type) : Mechanism(number, name)
{
    public override MechanismFlags Flags => MechanismFlags.GenerateKeyPair | MechanismFlags.EcPrimeField | MechanismFlags.EcNamedCurve;

    public override KeySizes KeySizes => KeySizes.Raw;

    public override FipsApproval Approval => type == KeyType.EcMontgomery ? FipsApproval.None : FipsApproval.Full;

    public override KeyType? GeneratedType => type;

    protected override Outcome<KeyPair> GenerateKeyPairChecked(ReadOnlySpan<RawAttribute> publicTemplate, ClusterMode mode)
    {
        var curve = RawImport.FindCurve(type, publicTemplate);
        if (!curve.IsOk)
        {
            return curve.Cause;
        }

        var key = EvpKey.GenerateRaw(curve.Value);
        return new KeyPair(new RawKey(ObjectClass.PublicKey, EvpKey.OpenRawPublic(curve.Value, key.ReadRawPublic())), new RawKey(ObjectClass.PrivateKey, key));
    }
}
