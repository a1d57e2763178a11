namespace Strongroom.Hsm.Mechanisms;

/// <summary>All refusals of mechanisms. Every error in a ciphertext gives the same answer.</summary>
public static class MechanismRefusals
{
    public static readonly Cause NotForThisUse = new(Rv.MechanismInvalid, "the mechanism does not support this use");
    public static readonly Cause NotApproved = new(Rv.MechanismInvalid, "the mechanism is not approved for this use, and the cluster is in FIPS mode");
    public static readonly Cause NotInParts = new(Rv.FunctionNotSupported, "the mechanism does not support operations in parts");
    public static readonly Cause ParameterShape = new(Rv.MechanismParamInvalid, "the mechanism's parameter has the wrong structure");
    public static readonly Cause IvLength = new(Rv.MechanismParamInvalid, "the initialisation vector has the wrong length for the mechanism");
    public static readonly Cause IvGiven = new(Rv.MechanismParamInvalid, "in FIPS mode the HSM generates the IV: pass 12 zero bytes, which it will overwrite");
    public static readonly Cause IvNotGenerated = new(
        Rv.MechanismParamInvalid,
        "in FIPS mode the HSM generates the IV of every message: use CKG_GENERATE or CKG_GENERATE_RANDOM"
    );
    public static readonly Cause IvGenerator = new(
        Rv.MechanismParamInvalid,
        "this generator for the IV is not supported: use CKG_NO_GENERATE, CKG_GENERATE or CKG_GENERATE_RANDOM"
    );
    public static readonly Cause IvTooFixed = new(
        Rv.MechanismParamInvalid,
        "too few bits of the IV are random: at least 64 are needed, and 96 for GCM in FIPS mode"
    );
    public static readonly Cause IvUnwanted = new(
        Rv.MechanismParamInvalid,
        "this mechanism generates its IV and writes it in front of the ciphertext: do not pass one"
    );
    public static readonly Cause TagLength = new(Rv.MechanismParamInvalid, "the tag must have 96, 104, 112, 120 or 128 bits");

    public static readonly Cause ShortTagInFips = new(
        Rv.MechanismParamInvalid,
        "in FIPS mode the tag must have 96, 104, 112, 120 or 128 bits; 32 and 64 bits wrap and unwrap keys outside FIPS mode"
    );
    public static readonly Cause CounterBits = new(Rv.MechanismParamInvalid, "the counter must have 1 to 128 bits");
    public static readonly Cause CcmTag = new(Rv.MechanismParamInvalid, "the tag must have 4, 6, 8, 10, 12, 14 or 16 bytes");
    public static readonly Cause CcmLength = new(Rv.MechanismParamInvalid, "the data does not have the length that the parameter states");
    public static readonly Cause MacLength = new(
        Rv.MechanismParamInvalid,
        "the length must be between 1 byte and the full length of the mechanism's result; in FIPS mode at least 4 bytes"
    );
    public static readonly Cause HashUnknown = new(
        Rv.MechanismParamInvalid,
        "the parameter names a hash or mask generation function that this mechanism does not support"
    );
    public static readonly Cause HashDiffers = new(Rv.MechanismParamInvalid, "the parameter and the mechanism name different hashes");
    public static readonly Cause HashWeak = new(Rv.MechanismParamInvalid, "the hash is not approved for signing, and the cluster is in FIPS mode");
    public static readonly Cause HashShort = new(Rv.MechanismInvalid, "in FIPS mode the hash must be as strong as the key's curve or parameter set");
    public static readonly Cause SignedHashWeak = new(Rv.DataInvalid, "in FIPS mode the data to sign must be the DigestInfo of a SHA-2 or SHA-3 hash");
    public static readonly Cause SignedBlockWeak = new(
        Rv.DataInvalid,
        "in FIPS mode the data to sign must be a SHA-2 or SHA-3 hash with the padding of PKCS#1 v1.5 or PSS, and a salt must not be longer than the hash"
    );
    public static readonly Cause SignedHashShort = new(
        Rv.DataInvalid,
        "in FIPS mode the hash to sign must be as strong as the curve: use SHA-256 with P-256, SHA-384 with P-384, and SHA-512 with P-521"
    );
    public static readonly Cause KdfWeak = new(Rv.MechanismParamInvalid, "in FIPS mode the key derivation function must not use SHA-1");
    public static readonly Cause KdfUnknown = new(
        Rv.MechanismParamInvalid,
        "unknown key derivation function in the parameter: use CKD_NULL or one of CKD_SHA…_KDF"
    );
    public static readonly Cause SharedDataUnused = new(Rv.MechanismParamInvalid, "shared data can't be used without a key derivation function");
    public static readonly Cause PeerInvalid = new(
        Rv.MechanismParamInvalid,
        "the other party's public key is not a point on the key's curve, or has a low order"
    );
    public static readonly Cause HkdfSteps = new(Rv.MechanismParamInvalid, "HKDF must extract, expand or both");
    public static readonly Cause HkdfSalt = new(Rv.MechanismParamInvalid, "the salt must be absent, data, or the handle of a generic secret or HKDF key");
    public static readonly Cause PrfUnknown = new(
        Rv.MechanismParamInvalid,
        "unknown pseudo-random function in the parameter: use an HMAC mechanism or CKM_AES_CMAC"
    );
    public static readonly Cause Sp800108Layout = new(
        Rv.MechanismParamInvalid,
        "the data parameters must have one iteration variable, at most one length, in feedback mode at most one counter, and valid widths"
    );
    public static readonly Cause Sp800108Overflow = new(
        Rv.KeySizeRange,
        "the derived key's length, or the number of its blocks, does not fit into the data parameter's width"
    );
    public static readonly Cause SaltLength = new(Rv.MechanismParamInvalid, "the salt is too long for the key, or in FIPS mode longer than the hash");
    public static readonly Cause Pbkdf2Function = new(
        Rv.MechanismParamInvalid,
        "unknown pseudo-random function in the parameter: use HMAC with SHA-1 or SHA-2"
    );
    public static readonly Cause Pbkdf2Weak = new(
        Rv.MechanismParamInvalid,
        "the number of iterations must be 1 to 16,777,216; in FIPS mode at least 1000, and the salt must have at least 16 bytes"
    );
    public static readonly Cause NoNewDes3Key = new(
        Rv.TemplateInconsistent,
        "FIPS mode does not generate or derive triple DES keys. To decrypt old data, import or unwrap its key"
    );
    public static readonly Cause CiphertextLength = new(Rv.MechanismParamInvalid, "the ciphertext has the wrong length for the key's parameter set");
    public static readonly Cause KeyNeeded = new(Rv.KeyHandleInvalid, "the operation needs a key");
    public static readonly Cause KeyType = new(Rv.KeyTypeInconsistent, "the mechanism does not support keys of this class or type for this use");
    public static readonly Cause KeySize = new(Rv.KeySizeRange, "the mechanism does not support keys of this size");
    public static readonly Cause WeakSecret = new(Rv.KeySizeRange, "in FIPS mode keys are derived only from secrets of at least 112 bits");
    public static readonly Cause DataLength = new(Rv.DataLenRange, "the mechanism does not support data of this length");
    public static readonly Cause DataTooLarge = new(Rv.DataInvalid, "the data, as a number, is not less than the key's modulus");
    public static readonly Cause NumberNotApproved = new(Rv.DataInvalid, "in FIPS mode the data, as a number, must not be 0, 1 or the key's modulus minus 1");
    public static readonly Cause EncryptedNumberNotApproved = new(
        Rv.EncryptedDataInvalid,
        "in FIPS mode the ciphertext, as a number, must not be 0, 1 or the key's modulus minus 1"
    );
    public static readonly Cause AesKeyBits = new(
        Rv.MechanismParamInvalid,
        "the AES key must have 128, 192 or 256 bits, and the RSA key must be long enough for it and the chosen hash"
    );
    public static readonly Cause TooMuchInParts = new(Rv.DataLenRange, "the data is longer than 1 MiB, which is the limit for this operation in parts");
    public static readonly Cause TooMuchCiphertextInParts = new(
        Rv.EncryptedDataLenRange,
        "the ciphertext is longer than that of 1 MiB of data, which is the limit for this operation in parts"
    );
    public static readonly Cause EncryptedDataLength = new(Rv.EncryptedDataLenRange, "the mechanism does not support ciphertexts of this length");
    public static readonly Cause DecryptionFailed = new(Rv.EncryptedDataInvalid, "the data can't be decrypted");
    public static readonly Cause UnwrappingFailed = new(Rv.WrappedKeyInvalid, "the wrapped key can't be unwrapped");
    public static readonly Cause WrappedKeyLength = new(Rv.WrappedKeyLenRange, "the wrapped key has a length that is impossible with this mechanism");
    public static readonly Cause KeyNotWrappable = new(Rv.KeyNotWrappable, "the mechanism can't wrap a key of this length");
    public static readonly Cause WrappingKeyType = new(Rv.WrappingKeyTypeInconsistent, "the mechanism does not support wrapping keys of this class or type");
    public static readonly Cause UnwrappingKeyType = new(
        Rv.UnwrappingKeyTypeInconsistent,
        "the mechanism does not support unwrapping keys of this class or type"
    );
    public static readonly Cause SignatureLength = new(Rv.SignatureLenRange, "the signature has the wrong length for the mechanism");
    public static readonly Cause SignatureInvalid = new(Rv.SignatureInvalid, "the signature is not valid");
    public static readonly Cause KeyIndigestible = new(Rv.KeyIndigestible, "the operation can't use a key as its input");
}
