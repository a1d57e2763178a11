using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Mechanisms.Rsa;

// CKM_RSA_PKCS_PSS, PKCS#11 3.2, 6.1.10; RFC 8017 8.1 without hashing. The input is a hash, whose length must fit the hash function in the
// parameter.
public sealed class RsaPkcsPss : RsaPssMechanism
{
    public override ulong Number => Ckm.RsaPkcsPss;

    public override string Name => "CKM_RSA_PKCS_PSS";

    protected override DigestAlgorithm? Hash => null;
}
