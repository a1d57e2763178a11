using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Identifiers;

/// <summary>CK_ATTRIBUTE_TYPE, with the numbers of PKCS#11 3.2.</summary>
public enum AttributeType : ulong
{
    Class = Cka.Class,
    Token = Cka.Token,
    Private = Cka.Private,
    Label = Cka.Label,
    UniqueId = Cka.UniqueId,
    Application = Cka.Application,
    Value = Cka.Value,
    ObjectId = Cka.ObjectId,
    CertificateType = Cka.CertificateType,
    Issuer = Cka.Issuer,
    SerialNumber = Cka.SerialNumber,
    Owner = Cka.Owner,
    Trusted = Cka.Trusted,
    CertificateCategory = Cka.CertificateCategory,
    JavaMidpSecurityDomain = Cka.JavaMidpSecurityDomain,
    Url = Cka.Url,
    HashOfSubjectPublicKey = Cka.HashOfSubjectPublicKey,
    HashOfIssuerPublicKey = Cka.HashOfIssuerPublicKey,
    NameHashAlgorithm = Cka.NameHashAlgorithm,
    CheckValue = Cka.CheckValue,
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
    PrivateExponent = Cka.PrivateExponent,
    Prime1 = Cka.Prime1,
    Prime2 = Cka.Prime2,
    Exponent1 = Cka.Exponent1,
    Exponent2 = Cka.Exponent2,
    Coefficient = Cka.Coefficient,
    PublicKeyInfo = Cka.PublicKeyInfo,
    ValueLen = Cka.ValueLen,
    Extractable = Cka.Extractable,
    Local = Cka.Local,
    NeverExtractable = Cka.NeverExtractable,
    AlwaysSensitive = Cka.AlwaysSensitive,
    KeyGenMechanism = Cka.KeyGenMechanism,
    Modifiable = Cka.Modifiable,
    Copyable = Cka.Copyable,
    Destroyable = Cka.Destroyable,
    EcParams = Cka.EcParams,
    EcPoint = Cka.EcPoint,
    AlwaysAuthenticate = Cka.AlwaysAuthenticate,
    WrapWithTrusted = Cka.WrapWithTrusted,
    ParameterSet = Cka.ParameterSet,
    Encapsulate = Cka.Encapsulate,
    Decapsulate = Cka.Decapsulate,
    Seed = Cka.Seed,
    WrapTemplate = Cka.WrapTemplate,
    UnwrapTemplate = Cka.UnwrapTemplate,
    DeriveTemplate = Cka.DeriveTemplate,
    EncapsulateTemplate = Cka.EncapsulateTemplate,
    DecapsulateTemplate = Cka.DecapsulateTemplate,
    AllowedMechanisms = Cka.AllowedMechanisms,

    /// <summary>
    /// Our own attribute, only for the template of a new key. If it is set, uses that the template does not mention get the values that
    /// SoftHSM would give them (strongroom_vendor.h).
    /// </summary>
    SrDefaultUses = Cka.SrDefaultUses,

    /// <summary>Our own attribute, only for the template of an imported token key: refuse a second copy (strongroom_vendor.h).</summary>
    SrUnique = Cka.SrUnique,

    /// <summary>Our own attribute, only for a search: the user whose objects a program wants (strongroom_vendor.h).</summary>
    SrForUser = Cka.SrForUser,
}
