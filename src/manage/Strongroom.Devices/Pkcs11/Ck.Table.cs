using Strongroom.Pkcs11;

namespace Strongroom.Devices.Pkcs11;

/// <summary>The numbers of PKCS#11 3.2 that migrations and external keys use.</summary>
internal static class Ck
{
    public enum Class : ulong
    {
        Data = Cko.Data,
        Certificate = Cko.Certificate,
        PublicKey = Cko.PublicKey,
        PrivateKey = Cko.PrivateKey,
        SecretKey = Cko.SecretKey,
    }

    /// <summary>The key types that can be moved, apart from the HMAC types for SHA-1, SHA-2 and SHA-3, which <see cref="IsHmac"/> recognizes.</summary>
    public enum KeyType : ulong
    {
        Rsa = Ckk.Rsa,
        Ec = Ckk.Ec,
        Generic = Ckk.GenericSecret,
        Des3 = Ckk.Des3,
        Aes = Ckk.Aes,
        Edwards = Ckk.EcEdwards,
        Montgomery = Ckk.EcMontgomery,
        Hkdf = Ckk.Hkdf,
        MlKem = Ckk.MlKem,
        MlDsa = Ckk.MlDsa,
    }

    public enum Attribute : ulong
    {
        Class = Cka.Class,
        Token = Cka.Token,
        Private = Cka.Private,
        Owned = Cka.SrOwned,
        Label = Cka.Label,
        Application = Cka.Application,
        Value = Cka.Value,
        ObjectId = Cka.ObjectId,
        CertificateType = Cka.CertificateType,
        Issuer = Cka.Issuer,
        SerialNumber = Cka.SerialNumber,
        Trusted = Cka.Trusted,
        KeyType = Cka.KeyType,
        Subject = Cka.Subject,
        Id = Cka.Id,
        Sensitive = Cka.Sensitive,
        Encrypt = Cka.Encrypt,
        Decrypt = Cka.Decrypt,
        Wrap = Cka.Wrap,
        Unwrap = Cka.Unwrap,
        Sign = Cka.Sign,
        SignRecover = Cka.SignRecover,
        Verify = Cka.Verify,
        VerifyRecover = Cka.VerifyRecover,
        Derive = Cka.Derive,
        StartDate = Cka.StartDate,
        EndDate = Cka.EndDate,
        Modulus = Cka.Modulus,
        ModulusBits = Cka.ModulusBits,
        PublicExponent = Cka.PublicExponent,
        ValueLength = Cka.ValueLen,
        Extractable = Cka.Extractable,
        Local = Cka.Local,
        Modifiable = Cka.Modifiable,
        Copyable = Cka.Copyable,
        Destroyable = Cka.Destroyable,
        EcParameters = Cka.EcParams,
        EcPoint = Cka.EcPoint,
        AlwaysAuthenticate = Cka.AlwaysAuthenticate,
        WrapWithTrusted = Cka.WrapWithTrusted,
        ParameterSet = Cka.ParameterSet,
        Encapsulate = Cka.Encapsulate,
        Decapsulate = Cka.Decapsulate,
        WrapTemplate = Cka.WrapTemplate,
        UnwrapTemplate = Cka.UnwrapTemplate,
        DeriveTemplate = Cka.DeriveTemplate,
        AllowedMechanisms = Cka.AllowedMechanisms,
        EncapsulateTemplate = Cka.EncapsulateTemplate,
        DecapsulateTemplate = Cka.DecapsulateTemplate,
    }

    public enum Mechanism : ulong
    {
        RsaKeyPairGen = Ckm.RsaPkcsKeyPairGen,
        RsaOaep = Ckm.RsaPkcsOaep,
        Sha256Rsa = Ckm.Sha256RsaPkcs,
        Des3KeyGen = Ckm.Des3KeyGen,
        Des3Ecb = Ckm.Des3Ecb,
        Sha1 = Ckm.Sha1,
        Sha256 = Ckm.Sha256,
        Sha256Hmac = Ckm.Sha256Hmac,
        GenericKeyGen = Ckm.GenericSecretKeyGen,
        EcKeyPairGen = Ckm.EcKeyPairGen,
        Ecdsa = Ckm.Ecdsa,
        Ecdh = Ckm.Ecdh1Derive,
        EdwardsKeyPairGen = Ckm.EcEdwardsKeyPairGen,
        MontgomeryKeyPairGen = Ckm.EcMontgomeryKeyPairGen,
        Eddsa = Ckm.Eddsa,
        AesKeyGen = Ckm.AesKeyGen,
        AesEcb = Ckm.AesEcb,
        AesCmac = Ckm.AesCmac,
        AesKeyWrapPad = Ckm.AesKeyWrapPad,
        AesKeyWrapKwp = Ckm.AesKeyWrapKwp,
        CloudHsmAesGcm = Ckm.CloudhsmAesGcm,
        CloudHsmAesKeyWrapZeroPad = Ckm.CloudhsmAesKeyWrapZeroPad,
        LunaAesKwp = 0x80000171,
    }

    /// <summary>The places of the functions in CK_FUNCTION_LIST.</summary>
    public enum Function
    {
        C_Initialize = 0,
        C_Finalize = 1,
        C_GetSlotList = 4,
        C_GetTokenInfo = 6,
        C_OpenSession = 12,
        C_CloseSession = 13,
        C_Login = 18,
        C_CreateObject = 20,
        C_DestroyObject = 22,
        C_GetAttributeValue = 24,
        C_SetAttributeValue = 25,
        C_FindObjectsInit = 26,
        C_FindObjects = 27,
        C_FindObjectsFinal = 28,
        C_EncryptInit = 29,
        C_Encrypt = 30,
        C_DecryptInit = 33,
        C_Decrypt = 34,
        C_SignInit = 42,
        C_Sign = 43,
        C_VerifyInit = 48,
        C_Verify = 49,
        C_GenerateKey = 58,
        C_GenerateKeyPair = 59,
        C_WrapKey = 60,
        C_UnwrapKey = 61,
        C_DeriveKey = 62,
    }

    public enum Result : ulong
    {
        CKR_OK = Ckr.Ok,
        CKR_HOST_MEMORY = Ckr.HostMemory,
        CKR_GENERAL_ERROR = Ckr.GeneralError,
        CKR_FUNCTION_FAILED = Ckr.FunctionFailed,
        CKR_ARGUMENTS_BAD = Ckr.ArgumentsBad,
        CKR_ATTRIBUTE_READ_ONLY = Ckr.AttributeReadOnly,
        CKR_ATTRIBUTE_SENSITIVE = Ckr.AttributeSensitive,
        CKR_ATTRIBUTE_TYPE_INVALID = Ckr.AttributeTypeInvalid,
        CKR_ATTRIBUTE_VALUE_INVALID = Ckr.AttributeValueInvalid,
        CKR_ACTION_PROHIBITED = Ckr.ActionProhibited,
        CKR_DEVICE_ERROR = Ckr.DeviceError,
        CKR_DEVICE_MEMORY = Ckr.DeviceMemory,
        CKR_DEVICE_REMOVED = Ckr.DeviceRemoved,
        CKR_ENCRYPTED_DATA_INVALID = Ckr.EncryptedDataInvalid,
        CKR_FUNCTION_NOT_SUPPORTED = Ckr.FunctionNotSupported,
        CKR_KEY_HANDLE_INVALID = Ckr.KeyHandleInvalid,
        CKR_KEY_SIZE_RANGE = Ckr.KeySizeRange,
        CKR_KEY_TYPE_INCONSISTENT = Ckr.KeyTypeInconsistent,
        CKR_KEY_FUNCTION_NOT_PERMITTED = Ckr.KeyFunctionNotPermitted,
        CKR_KEY_NOT_WRAPPABLE = Ckr.KeyNotWrappable,
        CKR_KEY_UNEXTRACTABLE = Ckr.KeyUnextractable,
        CKR_MECHANISM_INVALID = Ckr.MechanismInvalid,
        CKR_MECHANISM_PARAM_INVALID = Ckr.MechanismParamInvalid,
        CKR_OBJECT_HANDLE_INVALID = Ckr.ObjectHandleInvalid,
        CKR_PIN_INCORRECT = Ckr.PinIncorrect,
        CKR_PIN_INVALID = Ckr.PinInvalid,
        CKR_PIN_EXPIRED = Ckr.PinExpired,
        CKR_PIN_LEN_RANGE = Ckr.PinLenRange,
        CKR_PIN_LOCKED = Ckr.PinLocked,
        CKR_SESSION_HANDLE_INVALID = Ckr.SessionHandleInvalid,
        CKR_SIGNATURE_INVALID = Ckr.SignatureInvalid,
        CKR_TEMPLATE_INCOMPLETE = Ckr.TemplateIncomplete,
        CKR_TEMPLATE_INCONSISTENT = Ckr.TemplateInconsistent,
        CKR_TOKEN_NOT_PRESENT = Ckr.TokenNotPresent,
        CKR_TOKEN_WRITE_PROTECTED = Ckr.TokenWriteProtected,
        CKR_USER_NOT_LOGGED_IN = Ckr.UserNotLoggedIn,
        CKR_WRAPPED_KEY_INVALID = Ckr.WrappedKeyInvalid,
        CKR_DOMAIN_PARAMS_INVALID = Ckr.DomainParamsInvalid,
        CKR_CURVE_NOT_SUPPORTED = Ckr.CurveNotSupported,
        CKR_CRYPTOKI_ALREADY_INITIALIZED = Ckr.CryptokiAlreadyInitialized,
        CKR_FUNCTION_REJECTED = Ckr.FunctionRejected,
    }

    public static bool IsHmac(KeyType type) =>
        (ulong)type
            is Ckk.Sha1Hmac
                or Ckk.Sha224Hmac
                or Ckk.Sha256Hmac
                or Ckk.Sha384Hmac
                or Ckk.Sha512Hmac
                or Ckk.Sha3_224Hmac
                or Ckk.Sha3_256Hmac
                or Ckk.Sha3_384Hmac
                or Ckk.Sha3_512Hmac
                or Ckk.Sha512_224Hmac
                or Ckk.Sha512_256Hmac;
}
