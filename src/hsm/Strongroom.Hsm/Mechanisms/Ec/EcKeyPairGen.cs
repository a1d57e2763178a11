using Strongroom.Hsm.Keys;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Ec;

// CKM_EC_KEY_PAIR_GEN, PKCS#11 3.2, 6.3.9; FIPS 186-5 A.2. CKA_EC_PARAMS contains the object identifier of the curve.
public sealed class EcKeyPairGen() : Mechanism(Ckm.EcKeyPairGen, "CKM_EC_KEY_PAIR_GEN")
{
    public override MechanismFlags Flags =>
        MechanismFlags.GenerateKeyPair | MechanismFlags.EcPrimeField | MechanismFlags.EcNamedCurve | MechanismFlags.EcUncompressed;

    public override KeySizes KeySizes => KeySizes.Ec;

    public override KeyType? GeneratedType => KeyType.Ec;

    protected override Outcome<KeyPair> GenerateKeyPairChecked(ReadOnlySpan<RawAttribute> publicTemplate, ClusterMode mode)
    {
        var curve = EcImport.FindCurve(publicTemplate, mode);
        if (!curve.IsOk)
        {
            return curve.Cause;
        }

        var key = EvpKey.GenerateEc(curve.Value);
        return new KeyPair(new EcKey(ObjectClass.PublicKey, EvpKey.OpenEcPublic(curve.Value, key.ReadPoint())), new EcKey(ObjectClass.PrivateKey, key));
    }
}
