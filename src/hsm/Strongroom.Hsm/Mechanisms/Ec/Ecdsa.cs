using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Ec;

// CKM_ECDSA, PKCS#11 3.2, 6.3.11; FIPS 186-5 6 without hashing. The input is a hash. If it is longer than the curve's order, only its
// leftmost bits are used.
public sealed class Ecdsa : EcdsaMechanism
{
    public override ulong Number => Ckm.Ecdsa;

    public override string Name => "CKM_ECDSA";

    protected override DigestAlgorithm? Hash => null;
}
