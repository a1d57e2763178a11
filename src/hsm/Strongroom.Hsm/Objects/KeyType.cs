using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Objects;

/// <summary>CK_KEY_TYPE, for the types that this HSM supports.</summary>
public enum KeyType : ulong
{
    Rsa = Ckk.Rsa,
    Ec = Ckk.Ec,
    GenericSecret = Ckk.GenericSecret,
    Des3 = Ckk.Des3,
    Aes = Ckk.Aes,
    Sha1Hmac = Ckk.Sha1Hmac,
    Sha256Hmac = Ckk.Sha256Hmac,
    Sha384Hmac = Ckk.Sha384Hmac,
    Sha512Hmac = Ckk.Sha512Hmac,
    Sha224Hmac = Ckk.Sha224Hmac,

    // Keys and programs from earlier releases number the four SHA-3 types from 0x33, as a draft of PKCS#11 does.
    // The fourth one, for SHA3-512, is 0x36 and so equals the standard's number for SHA3-224.
    DraftSha3_224Hmac = 0x33,
    DraftSha3_256Hmac = 0x34,
    DraftSha3_384Hmac = 0x35,
    Sha3_224Hmac = Ckk.Sha3_224Hmac,
    Sha3_256Hmac = Ckk.Sha3_256Hmac,
    Sha3_384Hmac = Ckk.Sha3_384Hmac,
    Sha3_512Hmac = Ckk.Sha3_512Hmac,
    EcEdwards = Ckk.EcEdwards,
    EcMontgomery = Ckk.EcMontgomery,
    Hkdf = Ckk.Hkdf,
    Sha512_224Hmac = Ckk.Sha512_224Hmac,
    Sha512_256Hmac = Ckk.Sha512_256Hmac,
    MlKem = Ckk.MlKem,
    MlDsa = Ckk.MlDsa,
}
