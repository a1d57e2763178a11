namespace Strongroom.Kmip;

// The values of OASIS KMIP 1.4 (section 9.1.3) and 2.1 (section 11) that the server acts on.

public enum ItemType
{
    Structure = 0x01,
    Integer = 0x02,
    LongInteger = 0x03,
    BigInteger = 0x04,
    Enumeration = 0x05,
    Boolean = 0x06,
    TextString = 0x07,
    ByteString = 0x08,
    DateTime = 0x09,
    Interval = 0x0A,
    DateTimeExtended = 0x0B,
}

public enum Operation
{
    Unknown = 0x00,
    Create = 0x01,
    CreateKeyPair = 0x02,
    Register = 0x03,
    ReKey = 0x04,
    Locate = 0x08,
    Check = 0x09,
    Get = 0x0A,
    GetAttributes = 0x0B,
    GetAttributeList = 0x0C,
    AddAttribute = 0x0D,
    ModifyAttribute = 0x0E,
    DeleteAttribute = 0x0F,
    Activate = 0x12,
    Revoke = 0x13,
    Destroy = 0x14,
    Query = 0x18,
    DiscoverVersions = 0x1E,
    Encrypt = 0x1F,
    Decrypt = 0x20,
    Import = 0x2A,
    SetAttribute = 0x31,
}

public enum ObjectType
{
    Certificate = 0x01,
    SymmetricKey = 0x02,
    PublicKey = 0x03,
    PrivateKey = 0x04,
    SplitKey = 0x05,
    Template = 0x06,
    SecretData = 0x07,
    OpaqueObject = 0x08,
}

public enum ObjectState
{
    PreActive = 0x01,
    Active = 0x02,
    Deactivated = 0x03,
    Compromised = 0x04,
    Destroyed = 0x05,
    DestroyedCompromised = 0x06,
}

public enum Algorithm
{
    Des3 = 0x02,
    Aes = 0x03,
    Rsa = 0x04,
    Ecdsa = 0x06,
    HmacSha1 = 0x07,
    HmacSha224 = 0x08,
    HmacSha256 = 0x09,
    HmacSha384 = 0x0A,
    HmacSha512 = 0x0B,
    Ecdh = 0x0E,
    Ec = 0x1A,
    ChaCha20 = 0x1C,
    ChaCha20Poly1305 = 0x1E,
}

public enum KeyFormat
{
    Raw = 0x01,
    Opaque = 0x02,
    Pkcs1 = 0x03,
    Pkcs8 = 0x04,
    X509 = 0x05,
    EcPrivateKey = 0x06,
    TransparentSymmetricKey = 0x07,
}

public enum BlockMode
{
    Cbc = 0x01,
    Ecb = 0x02,
    Ctr = 0x06,
    Gcm = 0x09,
}

public enum Padding
{
    None = 0x01,
    Oaep = 0x02,
    Pkcs5 = 0x03,
}

public enum Hashing
{
    Sha1 = 0x04,
    Sha224 = 0x05,
    Sha256 = 0x06,
    Sha384 = 0x07,
    Sha512 = 0x08,
}

public enum Curve
{
    P256 = 0x07,
    P384 = 0x0A,
    P521 = 0x0D,
}

public enum LinkType
{
    PublicKey = 0x102,
    PrivateKey = 0x103,
    Replacement = 0x106,
    Replaced = 0x107,
}

public enum Revocation
{
    Unspecified = 0x01,
    KeyCompromise = 0x02,
    CaCompromise = 0x03,
    AffiliationChanged = 0x04,
    Superseded = 0x05,
    CessationOfOperation = 0x06,
    PrivilegeWithdrawn = 0x07,
}

public enum WrapType
{
    NotWrapped = 0x01,
    AsRegistered = 0x02,
}

public enum Continuation
{
    Continue = 0x01,
    Stop = 0x02,
}

public enum Reason
{
    ItemNotFound = 0x01,
    ResponseTooLarge = 0x02,
    AuthenticationNotSuccessful = 0x03,
    InvalidMessage = 0x04,
    OperationNotSupported = 0x05,
    MissingData = 0x06,
    InvalidField = 0x07,
    FeatureNotSupported = 0x08,
    CryptographicFailure = 0x0A,
    IllegalOperation = 0x0B,
    PermissionDenied = 0x0C,
    KeyFormatTypeNotSupported = 0x10,
    Sensitive = 0x16,
    NotExtractable = 0x17,
    ObjectAlreadyExists = 0x18,
    AttributeNotFound = 0x21,
    AttributeReadOnly = 0x22,
    AttributeSingleValued = 0x23,
    IncompatibleCryptographicUsageMask = 0x29,
    NonUniqueNameAttribute = 0x35,
    ObjectDestroyed = 0x36,
    ServerLimitExceeded = 0x3A,
    WrongKeyLifecycleState = 0x43,
    GeneralFailure = 0x100,
}
