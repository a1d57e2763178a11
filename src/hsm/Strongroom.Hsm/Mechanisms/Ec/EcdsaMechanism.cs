using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms.Ec;

/// <summary>
/// The family of ECDSA (FIPS 186-5 6). A signature is r followed by s, each as long as the curve's order. In FIPS mode, a hash that the
/// mechanism computes must be as strong as the curve, as in CloudHSM 5.16.
/// </summary>
/// <param name="dataHash">
/// Null for CKM_ECDSA (PKCS#11 3.2, 6.3.11), whose input is a hash. If that is longer than the curve's order, only its
/// leftmost bits are used. CKM_ECDSA_SHA… (6.3.12) with SHA-1 only verifies in FIPS mode (SP 800-131A 3).
/// </param>
public sealed class EcdsaMechanism(ulong number, string name, DigestAlgorithm? dataHash) : SignatureMechanism(number, name)
{
    private const int MaxHashLength = 64;

    public override KeySizes KeySizes => KeySizes.Ec;

    protected override MechanismFlags MoreFlags => MechanismFlags.EcPrimeField | MechanismFlags.EcNamedCurve | MechanismFlags.EcUncompressed;

    protected override DigestAlgorithm? Hash => dataHash;

    protected override KeyType KeyType => KeyType.Ec;

    protected override Outcome CheckCall(Use use, in MechanismCall call, KeyMaterial key, ClusterMode mode)
    {
        int minHashBits = Math.Min(key.Bits, 512); // SHA-512 is enough for P-521
        bool isWeakerThanCurve = Hash is { } hash && 8 * hash.Size < minHashBits;
        return mode == ClusterMode.Fips && use == Use.Sign && isWeakerThanCurve ? MechanismRefusals.HashShort : Outcome.Ok;
    }

    protected override SignatureScheme SchemeOf(in MechanismCall call) => SignatureScheme.Ecdsa;

    protected override (int Min, int Max) InputLengths(in MechanismCall call, AsymmetricKey key) => (1, MaxHashLength);
}
