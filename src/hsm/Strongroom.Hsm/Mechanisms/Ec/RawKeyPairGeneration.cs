using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms.Ec;

/// <summary>
/// The family of key pair generations for curves whose keys have 32 bytes. CKA_EC_PARAMS must name the curve, although each mechanism has
/// only one.
/// </summary>
public abstract class RawKeyPairGeneration : Mechanism
{
    public sealed override MechanismFlags Flags => MechanismFlags.GenerateKeyPair | MechanismFlags.EcPrimeField | MechanismFlags.EcNamedCurve;

    public sealed override KeySizes KeySizes => KeySizes.Raw;

    protected sealed override Outcome<KeyPair> GenerateKeyPairChecked(ReadOnlySpan<RawAttribute> publicTemplate, ClusterMode mode)
    {
        var curve = RawImport.FindCurve(GeneratedType!.Value, publicTemplate);
        if (!curve.IsOk)
        {
            return curve.Cause;
        }

        var key = EvpKey.GenerateRaw(curve.Value);
        return new KeyPair(new RawKey(ObjectClass.PublicKey, EvpKey.OpenRawPublic(curve.Value, key.ReadRawPublic())), new RawKey(ObjectClass.PrivateKey, key));
    }
}
