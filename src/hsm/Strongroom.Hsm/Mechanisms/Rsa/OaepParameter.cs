using Strongroom.Hsm.Mechanisms.HashAndHmac;

namespace Strongroom.Hsm.Mechanisms.Rsa;

// CK_RSA_PKCS_OAEP_PARAMS, which is also a part of CK_RSA_AES_KEY_WRAP_PARAMS. The hash function and that of the mask generation function
// can differ. SHA-1 is approved for both, because OAEP does not depend on collision resistance.
internal static class OaepParameter
{
    public static RsaEncryption? Read(in MechanismCall call) =>
        HashMechanisms.FromMechanism(call.Hash) is { } hash && HashMechanisms.FromMgf(call.Mgf) is { } mgf
            ? RsaEncryption.Oaep(hash, mgf, call.Iv.GetValueOrDefault())
            : null;
}
