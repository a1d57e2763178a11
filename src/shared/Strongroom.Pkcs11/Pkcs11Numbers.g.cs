// Generated from native/include by tools/ProtocolGenerator. Do not edit.
namespace Strongroom.Pkcs11;

/// <summary>Attribute types (CKA_).</summary>
public static class Cka
{
    public const ulong Class = 0x0;
    public const ulong Token = 0x1;
    public const ulong Private = 0x2;
    public const ulong Label = 0x3;
    public const ulong UniqueId = 0x4;
    public const ulong Application = 0x10;
    public const ulong Value = 0x11;
    public const ulong ObjectId = 0x12;
    public const ulong CertificateType = 0x80;
    public const ulong Issuer = 0x81;
    public const ulong SerialNumber = 0x82;
    public const ulong Owner = 0x84;
    public const ulong Trusted = 0x86;
    public const ulong CertificateCategory = 0x87;
    public const ulong JavaMidpSecurityDomain = 0x88;
    public const ulong Url = 0x89;
    public const ulong HashOfSubjectPublicKey = 0x8A;
    public const ulong HashOfIssuerPublicKey = 0x8B;
    public const ulong NameHashAlgorithm = 0x8C;
    public const ulong CheckValue = 0x90;
    public const ulong KeyType = 0x100;
    public const ulong Subject = 0x101;
    public const ulong Id = 0x102;
    public const ulong Sensitive = 0x103;
    public const ulong Encrypt = 0x104;
    public const ulong Decrypt = 0x105;
    public const ulong Wrap = 0x106;
    public const ulong Unwrap = 0x107;
    public const ulong Sign = 0x108;
    public const ulong SignRecover = 0x109;
    public const ulong Verify = 0x10A;
    public const ulong VerifyRecover = 0x10B;
    public const ulong Derive = 0x10C;
    public const ulong StartDate = 0x110;
    public const ulong EndDate = 0x111;
    public const ulong Modulus = 0x120;
    public const ulong ModulusBits = 0x121;
    public const ulong PublicExponent = 0x122;
    public const ulong PrivateExponent = 0x123;
    public const ulong Prime1 = 0x124;
    public const ulong Prime2 = 0x125;
    public const ulong Exponent1 = 0x126;
    public const ulong Exponent2 = 0x127;
    public const ulong Coefficient = 0x128;
    public const ulong PublicKeyInfo = 0x129;
    public const ulong ValueBits = 0x160;
    public const ulong ValueLen = 0x161;
    public const ulong Extractable = 0x162;
    public const ulong Local = 0x163;
    public const ulong NeverExtractable = 0x164;
    public const ulong AlwaysSensitive = 0x165;
    public const ulong KeyGenMechanism = 0x166;
    public const ulong Modifiable = 0x170;
    public const ulong Copyable = 0x171;
    public const ulong Destroyable = 0x172;
    public const ulong EcParams = 0x180;
    public const ulong EcPoint = 0x181;
    public const ulong AlwaysAuthenticate = 0x202;
    public const ulong WrapWithTrusted = 0x210;
    public const ulong ParameterSet = 0x61D;
    public const ulong Encapsulate = 0x633;
    public const ulong Decapsulate = 0x634;
    public const ulong Seed = 0x637;
    public const ulong WrapTemplate = 0x40000211;
    public const ulong UnwrapTemplate = 0x40000212;
    public const ulong DeriveTemplate = 0x40000213;
    public const ulong AllowedMechanisms = 0x40000600;
    public const ulong EncapsulateTemplate = 0x4000062A;
    public const ulong DecapsulateTemplate = 0x4000062B;
    public const ulong SrDefaultUses = 0x93520001;
    public const ulong SrOwned = 0x93520002;
    public const ulong SrUnique = 0x93520003;
    public const ulong SrForUser = 0x93520004;
}

/// <summary>Key derivation functions (CKD_).</summary>
public static class Ckd
{
    public const ulong Null = 0x1;
    public const ulong Sha1Kdf = 0x2;
    public const ulong Sha224Kdf = 0x5;
    public const ulong Sha256Kdf = 0x6;
    public const ulong Sha384Kdf = 0x7;
    public const ulong Sha512Kdf = 0x8;
    public const ulong Sha3_224Kdf = 0xA;
    public const ulong Sha3_256Kdf = 0xB;
    public const ulong Sha3_384Kdf = 0xC;
    public const ulong Sha3_512Kdf = 0xD;
}

/// <summary>Flags (CKF_).</summary>
public static class Ckf
{
    public const ulong DontBlock = 0x1;
    public const ulong EndOfMessage = 0x1;
    public const ulong HkdfSaltNull = 0x1;
    public const ulong Hw = 0x1;
    public const ulong InterfaceForkSafe = 0x1;
    public const ulong LibraryCantCreateOsThreads = 0x1;
    public const ulong Rng = 0x1;
    public const ulong TokenPresent = 0x1;
    public const ulong HkdfSaltData = 0x2;
    public const ulong MessageEncrypt = 0x2;
    public const ulong OsLockingOk = 0x2;
    public const ulong RemovableDevice = 0x2;
    public const ulong RwSession = 0x2;
    public const ulong WriteProtected = 0x2;
    public const ulong HkdfSaltKey = 0x4;
    public const ulong HwSlot = 0x4;
    public const ulong LoginRequired = 0x4;
    public const ulong MessageDecrypt = 0x4;
    public const ulong SerialSession = 0x4;
    public const ulong AsyncSession = 0x8;
    public const ulong MessageSign = 0x8;
    public const ulong UserPinInitialized = 0x8;
    public const ulong MessageVerify = 0x10;
    public const ulong MultiMessage = 0x20;
    public const ulong RestoreKeyNotNeeded = 0x20;
    public const ulong ClockOnToken = 0x40;
    public const ulong FindObjects = 0x40;
    public const ulong Encrypt = 0x100;
    public const ulong ProtectedAuthenticationPath = 0x100;
    public const ulong Decrypt = 0x200;
    public const ulong DualCryptoOperations = 0x200;
    public const ulong Digest = 0x400;
    public const ulong TokenInitialized = 0x400;
    public const ulong Sign = 0x800;
    public const ulong SignRecover = 0x1000;
    public const ulong Verify = 0x2000;
    public const ulong VerifyRecover = 0x4000;
    public const ulong Generate = 0x8000;
    public const ulong GenerateKeyPair = 0x10000;
    public const ulong Wrap = 0x20000;
    public const ulong Unwrap = 0x40000;
    public const ulong Derive = 0x80000;
    public const ulong EcFP = 0x100000;
    public const ulong EcOid = 0x800000;
    public const ulong EcUncompress = 0x1000000;
    public const ulong ErrorState = 0x1000000;
    public const ulong Encapsulate = 0x10000000;
    public const ulong Decapsulate = 0x20000000;
    public const ulong ArrayAttribute = 0x40000000;
}

/// <summary>Mask generation functions and IV generators (CKG_).</summary>
public static class Ckg
{
    public const ulong NoGenerate = 0x0;
    public const ulong Generate = 0x1;
    public const ulong Mgf1Sha1 = 0x1;
    public const ulong GenerateCounter = 0x2;
    public const ulong Mgf1Sha256 = 0x2;
    public const ulong GenerateRandom = 0x3;
    public const ulong Mgf1Sha384 = 0x3;
    public const ulong GenerateCounterXor = 0x4;
    public const ulong Mgf1Sha512 = 0x4;
    public const ulong Mgf1Sha224 = 0x5;
    public const ulong Mgf1Sha3_224 = 0x6;
    public const ulong Mgf1Sha3_256 = 0x7;
    public const ulong Mgf1Sha3_384 = 0x8;
    public const ulong Mgf1Sha3_512 = 0x9;
}

/// <summary>Key types (CKK_).</summary>
public static class Ckk
{
    public const ulong Rsa = 0x0;
    public const ulong Ec = 0x3;
    public const ulong GenericSecret = 0x10;
    public const ulong Des3 = 0x15;
    public const ulong Aes = 0x1F;
    public const ulong Md5Hmac = 0x27;
    public const ulong Sha1Hmac = 0x28;
    public const ulong Sha256Hmac = 0x2B;
    public const ulong Sha384Hmac = 0x2C;
    public const ulong Sha512Hmac = 0x2D;
    public const ulong Sha224Hmac = 0x2E;
    public const ulong Sha3_224Hmac = 0x36;
    public const ulong Sha3_256Hmac = 0x37;
    public const ulong Sha3_384Hmac = 0x38;
    public const ulong Sha3_512Hmac = 0x39;
    public const ulong EcEdwards = 0x40;
    public const ulong EcMontgomery = 0x41;
    public const ulong Hkdf = 0x42;
    public const ulong Sha512_224Hmac = 0x43;
    public const ulong Sha512_256Hmac = 0x44;
    public const ulong MlKem = 0x49;
    public const ulong MlDsa = 0x4A;
    public const ulong SlhDsa = 0x4B;
}

/// <summary>Mechanisms (CKM_).</summary>
public static class Ckm
{
    public const ulong RsaPkcsKeyPairGen = 0x0;
    public const ulong RsaPkcs = 0x1;
    public const ulong RsaX509 = 0x3;
    public const ulong Sha1RsaPkcs = 0x6;
    public const ulong RsaPkcsOaep = 0x9;
    public const ulong RsaX9_31KeyPairGen = 0xA;
    public const ulong RsaPkcsPss = 0xD;
    public const ulong Sha1RsaPkcsPss = 0xE;
    public const ulong MlKemKeyPairGen = 0xF;
    public const ulong MlKem = 0x17;
    public const ulong MlDsaKeyPairGen = 0x1C;
    public const ulong MlDsa = 0x1D;
    public const ulong HashMlDsa = 0x1F;
    public const ulong HashMlDsaSha224 = 0x23;
    public const ulong HashMlDsaSha256 = 0x24;
    public const ulong HashMlDsaSha384 = 0x25;
    public const ulong HashMlDsaSha512 = 0x26;
    public const ulong HashMlDsaSha3_224 = 0x27;
    public const ulong HashMlDsaSha3_256 = 0x28;
    public const ulong HashMlDsaSha3_384 = 0x29;
    public const ulong HashMlDsaSha3_512 = 0x2A;
    public const ulong HashMlDsaShake128 = 0x2B;
    public const ulong HashMlDsaShake256 = 0x2C;
    public const ulong Sha256RsaPkcs = 0x40;
    public const ulong Sha384RsaPkcs = 0x41;
    public const ulong Sha512RsaPkcs = 0x42;
    public const ulong Sha256RsaPkcsPss = 0x43;
    public const ulong Sha384RsaPkcsPss = 0x44;
    public const ulong Sha512RsaPkcsPss = 0x45;
    public const ulong Sha224RsaPkcs = 0x46;
    public const ulong Sha224RsaPkcsPss = 0x47;
    public const ulong Sha512_224 = 0x48;
    public const ulong Sha512_224Hmac = 0x49;
    public const ulong Sha512_224HmacGeneral = 0x4A;
    public const ulong Sha512_256 = 0x4C;
    public const ulong Sha512_256Hmac = 0x4D;
    public const ulong Sha512_256HmacGeneral = 0x4E;
    public const ulong Sha3_256RsaPkcs = 0x60;
    public const ulong Sha3_384RsaPkcs = 0x61;
    public const ulong Sha3_512RsaPkcs = 0x62;
    public const ulong Sha3_256RsaPkcsPss = 0x63;
    public const ulong Sha3_384RsaPkcsPss = 0x64;
    public const ulong Sha3_512RsaPkcsPss = 0x65;
    public const ulong Sha3_224RsaPkcs = 0x66;
    public const ulong Sha3_224RsaPkcsPss = 0x67;
    public const ulong Des3KeyGen = 0x131;
    public const ulong Des3Ecb = 0x132;
    public const ulong Des3Cbc = 0x133;
    public const ulong Des3CbcPad = 0x136;
    public const ulong Sha1 = 0x220;
    public const ulong Sha1Hmac = 0x221;
    public const ulong Sha1HmacGeneral = 0x222;
    public const ulong Sha256 = 0x250;
    public const ulong Sha256Hmac = 0x251;
    public const ulong Sha256HmacGeneral = 0x252;
    public const ulong Sha224 = 0x255;
    public const ulong Sha224Hmac = 0x256;
    public const ulong Sha224HmacGeneral = 0x257;
    public const ulong Sha384 = 0x260;
    public const ulong Sha384Hmac = 0x261;
    public const ulong Sha384HmacGeneral = 0x262;
    public const ulong Sha512 = 0x270;
    public const ulong Sha512Hmac = 0x271;
    public const ulong Sha512HmacGeneral = 0x272;
    public const ulong Sha3_256 = 0x2B0;
    public const ulong Sha3_256Hmac = 0x2B1;
    public const ulong Sha3_256HmacGeneral = 0x2B2;
    public const ulong Sha3_224 = 0x2B5;
    public const ulong Sha3_224Hmac = 0x2B6;
    public const ulong Sha3_224HmacGeneral = 0x2B7;
    public const ulong Sha3_384 = 0x2C0;
    public const ulong Sha3_384Hmac = 0x2C1;
    public const ulong Sha3_384HmacGeneral = 0x2C2;
    public const ulong Sha3_512 = 0x2D0;
    public const ulong Sha3_512Hmac = 0x2D1;
    public const ulong Sha3_512HmacGeneral = 0x2D2;
    public const ulong GenericSecretKeyGen = 0x350;
    public const ulong Sp800_108CounterKdf = 0x3AC;
    public const ulong Sp800_108FeedbackKdf = 0x3AD;
    public const ulong Pkcs5Pbkd2 = 0x3B0;
    public const ulong EcKeyPairGen = 0x1040;
    public const ulong Ecdsa = 0x1041;
    public const ulong EcdsaSha1 = 0x1042;
    public const ulong EcdsaSha224 = 0x1043;
    public const ulong EcdsaSha256 = 0x1044;
    public const ulong EcdsaSha384 = 0x1045;
    public const ulong EcdsaSha512 = 0x1046;
    public const ulong EcdsaSha3_224 = 0x1047;
    public const ulong EcdsaSha3_256 = 0x1048;
    public const ulong EcdsaSha3_384 = 0x1049;
    public const ulong EcdsaSha3_512 = 0x104A;
    public const ulong Ecdh1Derive = 0x1050;
    public const ulong Ecdh1CofactorDerive = 0x1051;
    public const ulong RsaAesKeyWrap = 0x1054;
    public const ulong EcEdwardsKeyPairGen = 0x1055;
    public const ulong EcMontgomeryKeyPairGen = 0x1056;
    public const ulong Eddsa = 0x1057;
    public const ulong AesKeyGen = 0x1080;
    public const ulong AesEcb = 0x1081;
    public const ulong AesCbc = 0x1082;
    public const ulong AesCbcPad = 0x1085;
    public const ulong AesCtr = 0x1086;
    public const ulong AesGcm = 0x1087;
    public const ulong AesCcm = 0x1088;
    public const ulong AesCmac = 0x108A;
    public const ulong AesCmacGeneral = 0x108B;
    public const ulong AesEcbEncryptData = 0x1104;
    public const ulong AesCbcEncryptData = 0x1105;
    public const ulong AesKeyWrap = 0x2109;
    public const ulong AesKeyWrapPad = 0x210A;
    public const ulong AesKeyWrapKwp = 0x210B;
    public const ulong HkdfDerive = 0x402A;
    public const ulong HkdfData = 0x402B;
    public const ulong HkdfKeyGen = 0x402C;
    public const ulong CloudhsmSp800_108CounterKdf = 0x80000001;
    public const ulong CloudhsmMlDsaKeyPairGen = 0x8000001C;
    public const ulong CloudhsmAesGcm = 0x80001087;
    public const ulong CloudhsmAesKeyWrapNoPad = 0x80002109;
    public const ulong CloudhsmAesKeyWrapPkcs5Pad = 0x8000210A;
    public const ulong CloudhsmAesKeyWrapZeroPad = 0x8000216F;
    public const ulong SrRsaPkcsImplicitRejection = 0xD3520001;
    public const ulong SrMlDsaExternalMu = 0xD352001D;
}

/// <summary>Object classes (CKO_).</summary>
public static class Cko
{
    public const ulong Data = 0x0;
    public const ulong Certificate = 0x1;
    public const ulong PublicKey = 0x2;
    public const ulong PrivateKey = 0x3;
    public const ulong SecretKey = 0x4;
}

/// <summary>Return values (CKR_).</summary>
public static class Ckr
{
    public const ulong Ok = 0x0;
    public const ulong Cancel = 0x1;
    public const ulong HostMemory = 0x2;
    public const ulong SlotIdInvalid = 0x3;
    public const ulong GeneralError = 0x5;
    public const ulong FunctionFailed = 0x6;
    public const ulong ArgumentsBad = 0x7;
    public const ulong NoEvent = 0x8;
    public const ulong NeedToCreateThreads = 0x9;
    public const ulong CantLock = 0xA;
    public const ulong AttributeReadOnly = 0x10;
    public const ulong AttributeSensitive = 0x11;
    public const ulong AttributeTypeInvalid = 0x12;
    public const ulong AttributeValueInvalid = 0x13;
    public const ulong ActionProhibited = 0x1B;
    public const ulong DataInvalid = 0x20;
    public const ulong DataLenRange = 0x21;
    public const ulong DeviceError = 0x30;
    public const ulong DeviceMemory = 0x31;
    public const ulong DeviceRemoved = 0x32;
    public const ulong EncryptedDataInvalid = 0x40;
    public const ulong EncryptedDataLenRange = 0x41;
    public const ulong AeadDecryptFailed = 0x42;
    public const ulong FunctionCanceled = 0x50;
    public const ulong FunctionNotParallel = 0x51;
    public const ulong FunctionNotSupported = 0x54;
    public const ulong KeyHandleInvalid = 0x60;
    public const ulong KeySizeRange = 0x62;
    public const ulong KeyTypeInconsistent = 0x63;
    public const ulong KeyNotNeeded = 0x64;
    public const ulong KeyChanged = 0x65;
    public const ulong KeyNeeded = 0x66;
    public const ulong KeyIndigestible = 0x67;
    public const ulong KeyFunctionNotPermitted = 0x68;
    public const ulong KeyNotWrappable = 0x69;
    public const ulong KeyUnextractable = 0x6A;
    public const ulong MechanismInvalid = 0x70;
    public const ulong MechanismParamInvalid = 0x71;
    public const ulong ObjectHandleInvalid = 0x82;
    public const ulong OperationActive = 0x90;
    public const ulong OperationNotInitialized = 0x91;
    public const ulong PinIncorrect = 0xA0;
    public const ulong PinInvalid = 0xA1;
    public const ulong PinLenRange = 0xA2;
    public const ulong PinExpired = 0xA3;
    public const ulong PinLocked = 0xA4;
    public const ulong SessionClosed = 0xB0;
    public const ulong SessionCount = 0xB1;
    public const ulong SessionHandleInvalid = 0xB3;
    public const ulong SessionParallelNotSupported = 0xB4;
    public const ulong SessionReadOnly = 0xB5;
    public const ulong SessionExists = 0xB6;
    public const ulong SessionReadOnlyExists = 0xB7;
    public const ulong SessionReadWriteSoExists = 0xB8;
    public const ulong SignatureInvalid = 0xC0;
    public const ulong SignatureLenRange = 0xC1;
    public const ulong TemplateIncomplete = 0xD0;
    public const ulong TemplateInconsistent = 0xD1;
    public const ulong TokenNotPresent = 0xE0;
    public const ulong TokenNotRecognized = 0xE1;
    public const ulong TokenWriteProtected = 0xE2;
    public const ulong UnwrappingKeyHandleInvalid = 0xF0;
    public const ulong UnwrappingKeySizeRange = 0xF1;
    public const ulong UnwrappingKeyTypeInconsistent = 0xF2;
    public const ulong UserAlreadyLoggedIn = 0x100;
    public const ulong UserNotLoggedIn = 0x101;
    public const ulong UserPinNotInitialized = 0x102;
    public const ulong UserTypeInvalid = 0x103;
    public const ulong UserAnotherAlreadyLoggedIn = 0x104;
    public const ulong UserTooManyTypes = 0x105;
    public const ulong WrappedKeyInvalid = 0x110;
    public const ulong WrappedKeyLenRange = 0x112;
    public const ulong WrappingKeyHandleInvalid = 0x113;
    public const ulong WrappingKeySizeRange = 0x114;
    public const ulong WrappingKeyTypeInconsistent = 0x115;
    public const ulong RandomSeedNotSupported = 0x120;
    public const ulong RandomNoRng = 0x121;
    public const ulong DomainParamsInvalid = 0x130;
    public const ulong CurveNotSupported = 0x140;
    public const ulong BufferTooSmall = 0x150;
    public const ulong SavedStateInvalid = 0x160;
    public const ulong InformationSensitive = 0x170;
    public const ulong StateUnsaveable = 0x180;
    public const ulong CryptokiNotInitialized = 0x190;
    public const ulong CryptokiAlreadyInitialized = 0x191;
    public const ulong MutexBad = 0x1A0;
    public const ulong MutexNotLocked = 0x1A1;
    public const ulong NewPinMode = 0x1B0;
    public const ulong NextOtp = 0x1B1;
    public const ulong ExceededMaxIterations = 0x1B5;
    public const ulong FipsSelfTestFailed = 0x1B6;
    public const ulong LibraryLoadFailed = 0x1B7;
    public const ulong PinTooWeak = 0x1B8;
    public const ulong PublicKeyInvalid = 0x1B9;
    public const ulong FunctionRejected = 0x200;
    public const ulong TokenResourceExceeded = 0x201;
    public const ulong OperationCancelFailed = 0x202;
    public const ulong KeyExhausted = 0x203;
    public const ulong Pending = 0x204;
    public const ulong SessionAsyncNotSupported = 0x205;
    public const ulong SeedRandomRequired = 0x206;
    public const ulong OperationNotValidated = 0x207;
    public const ulong TokenNotInitialized = 0x208;
    public const ulong ParameterSetNotSupported = 0x209;
}

/// <summary>Sources of OAEP labels and PBKDF2 salts (CKZ_).</summary>
public static class Ckz
{
    public const ulong DataSpecified = 0x1;
    public const ulong SaltSpecified = 0x1;
}
