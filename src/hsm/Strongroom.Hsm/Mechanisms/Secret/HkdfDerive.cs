using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms.HashAndHmac;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Secret;

// CKM_HKDF_DERIVE, PKCS#11 3.2, 6.62; RFC 5869, SP 800-56C: extraction, expansion, or both, with any hash function. The salt is absent,
// data, or another secret key, which must also allow derivation.
// The result of CKM_HKDF_DATA (6.62.4) is a data object that its owner can read.
public sealed class HkdfDerive(ulong number, string name, bool derivesData = false) : Mechanism(number, name)
{
    public override MechanismFlags Flags => MechanismFlags.Derive;

    public override KeySizes KeySizes => KeySizes.Secret;

    public override ParameterShape Shape => ParameterShape.Hkdf;

    public override bool DerivesData => derivesData;

    /// <summary>Whether a call returns HKDF's extracted key, from which all keys with this salt can be computed.</summary>
    internal static bool OnlyExtracts(in MechanismCall call) => MechanismCatalog.Find(call.Number) is HkdfDerive && StepsOf(call) == HkdfSteps.Extract;

    protected override bool AcceptsKey(Use use, ObjectClass objectClass, KeyType type) =>
        objectClass == ObjectClass.SecretKey && type is (KeyType.GenericSecret or KeyType.Hkdf);

    protected override Outcome CheckCall(Use use, in MechanismCall call, KeyMaterial key, ClusterMode mode)
    {
        if (HashMechanisms.FromMechanism(call.Hash) is null)
        {
            return MechanismRefusals.HashUnknown;
        }

        if (call.Bits is not (1 or 2 or 3)) // Bits carries the steps: 1 is extract, 2 is expand, 3 is both
        {
            return MechanismRefusals.HkdfSteps;
        }

        var saltType = call.Mgf;
        bool hasValidSaltKey = saltType is Ckf.HkdfSaltKey && call.OtherKey is SecretKey { Type: KeyType.GenericSecret or KeyType.Hkdf };
        bool needsNoSaltKey = saltType is Ckf.HkdfSaltNull or Ckf.HkdfSaltData;
        return hasValidSaltKey || needsNoSaltKey ? Outcome.Ok : MechanismRefusals.HkdfSalt;
    }

    // Mgf carries the salt type, and Length the handle of the salt key.
    public override ObjectHandle? OtherKeyOf(in MechanismCall call) => call.Mgf is Ckf.HkdfSaltKey ? new ObjectHandle(call.Length.GetValueOrDefault()) : null;

    protected override int? DefaultKeyLength(in MechanismCall call, KeyMaterial baseKey) =>
        StepsOf(call) == HkdfSteps.Extract ? HashMechanisms.FromMechanism(call.Hash)!.Size : null;

    protected override Outcome<SecretBuffer> DeriveChecked(in MechanismCall call, KeyMaterial baseKey, int length)
    {
        var hash = HashMechanisms.FromMechanism(call.Hash)!;
        var steps = StepsOf(call);
        var maxLength = steps == HkdfSteps.Extract ? hash.Size : 255 * hash.Size; // RFC 5869 2.3
        if (length > maxLength)
        {
            return KeyRefusals.LengthInvalid.On(AttributeType.ValueLen);
        }

        // Extraction returns the whole pseudo-random key. A shorter derived key is its beginning.
        using var output = SecretBuffer.Allocate(steps == HkdfSteps.Extract ? hash.Size : length);
        var salt = call.OtherKey is SecretKey saltKey ? saltKey.Value : call.Iv.GetValueOrDefault().Span;
        Hkdf.Derive(((SecretKey)baseKey).Value, salt, call.Aad.GetValueOrDefault().Span, output.Span, hash, steps);
        return SecretBuffer.CopyOf(output.Span[..length]);
    }

    private static HkdfSteps StepsOf(in MechanismCall call) =>
        call.Bits switch
        {
            1 => HkdfSteps.Extract,
            2 => HkdfSteps.Expand,
            _ => HkdfSteps.ExtractAndExpand,
        };
}
