using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Rsa;

// CKM_RSA_X9_31_KEY_PAIR_GEN, PKCS#11 3.2, 6.1.5. This is CloudHSM's name for the generation of FIPS 186 (A.1.6, primes with conditions).
// libcrypto uses that generation for both mechanisms.
public sealed class RsaX931KeyPairGen : RsaPkcsKeyPairGen
{
    public override ulong Number => Ckm.RsaX9_31KeyPairGen;

    public override string Name => "CKM_RSA_X9_31_KEY_PAIR_GEN";
}
