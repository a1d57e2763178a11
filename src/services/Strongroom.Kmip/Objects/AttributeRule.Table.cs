using static Strongroom.Kmip.KmipTag;
using static Strongroom.Kmip.Objects.Settable;

namespace Strongroom.Kmip.Objects;

/// <summary>When a client can set an attribute.</summary>
internal enum Settable
{
    Never,
    AtCreation,

    /// <summary>While the date has not come and the object is not revoked. It can't be deleted.</summary>
    BeforeDate,

    /// <summary>After the creation, only to the value that forbids Get.</summary>
    Stricter,
    Always,
}

/// <summary>A standard attribute (KMIP 1.4, section 3).</summary>
/// <param name="Fields">The fields that a structure can have.</param>
internal sealed record AttributeRule(KmipTag Tag, ItemType Type, Settable Settable, bool IsMultiple = false, params KmipTag[] Fields)
{
    private const bool Several = true;
    private const bool One = false;

    public static readonly KmipTag[] CipherFields =
    [
        BlockCipherMode,
        PaddingMethod,
        HashingAlgorithm,
        KeyRoleType,
        DigitalSignatureAlgorithm,
        CryptographicAlgorithm,
        RandomIv,
        IvLength,
        TagLength,
        SaltLength,
        MaskGenerator,
        MaskGeneratorHashingAlgorithm,
        PSource,
    ];

    private static readonly AttributeRule[] All =
    [
        new(UniqueIdentifier, ItemType.TextString, Never),
        new(KmipTag.ObjectType, ItemType.Enumeration, AtCreation),
        new(CryptographicAlgorithm, ItemType.Enumeration, AtCreation),
        new(CryptographicLength, ItemType.Integer, AtCreation),
        new(ActivationDate, ItemType.DateTime, BeforeDate),
        new(AlternativeName, ItemType.Structure, Always, Several, AlternativeNameValue, AlternativeNameType),
        new(AlwaysSensitive, ItemType.Boolean, Never),
        new(ApplicationSpecificInformation, ItemType.Structure, Always, Several, ApplicationNamespace, ApplicationData),
        new(Comment, ItemType.TextString, Always),
        new(CompromiseDate, ItemType.DateTime, Never),
        new(CompromiseOccurrenceDate, ItemType.DateTime, Never),
        new(ContactInformation, ItemType.TextString, Always),
        new(CryptographicDomainParameters, ItemType.Structure, AtCreation, One, Qlength, RecommendedCurve),
        new(CryptographicParameters, ItemType.Structure, Always, Several, CipherFields),
        new(CryptographicUsageMask, ItemType.Integer, AtCreation),
        new(DeactivationDate, ItemType.DateTime, BeforeDate),
        new(Description, ItemType.TextString, Always),
        new(DestroyDate, ItemType.DateTime, Never),
        new(Digest, ItemType.Structure, Never, One, HashingAlgorithm, DigestValue, KeyFormatType),
        new(Extractable, ItemType.Boolean, Stricter),
        new(Fresh, ItemType.Boolean, AtCreation),
        new(InitialDate, ItemType.DateTime, Never),
        new(KeyFormatType, ItemType.Enumeration, AtCreation),
        new(LastChangeDate, ItemType.DateTime, Never),
        new(LeaseTime, ItemType.Interval, Never),
        new(Link, ItemType.Structure, Always, Several, KmipTag.LinkType, LinkedObjectIdentifier),
        new(KmipTag.Name, ItemType.Structure, Always, Several, NameValue, NameType),
        new(NeverExtractable, ItemType.Boolean, Never),
        new(ObjectGroup, ItemType.TextString, Always, Several),
        new(OperationPolicyName, ItemType.TextString, Always),
        new(OriginalCreationDate, ItemType.DateTime, AtCreation),
        new(ProcessStartDate, ItemType.DateTime, BeforeDate),
        new(ProtectStopDate, ItemType.DateTime, BeforeDate),
        new(ProtectionStorageMask, ItemType.Integer, Never),
        new(RandomNumberGenerator, ItemType.Structure, Never, One, RngAlgorithm),
        new(RevocationReason, ItemType.Structure, Never, One, RevocationReasonCode, RevocationMessage),
        new(Sensitive, ItemType.Boolean, Stricter),
        new(ShortUniqueIdentifier, ItemType.ByteString, Never),
        new(State, ItemType.Enumeration, Never),
        new(UsageLimits, ItemType.Structure, AtCreation, One, UsageLimitsTotal, UsageLimitsCount, UsageLimitsUnit),
        .. CertificateAttributes.Rules.Select(rule => rule with { IsOfCertificate = true }),
    ];

    public static Dictionary<KmipTag, AttributeRule> ByTag { get; } = All.ToDictionary(rule => rule.Tag);

    public static Dictionary<string, AttributeRule> ByName { get; } = All.ToDictionary(rule => rule.Name);

    /// <summary>The name in KMIP 1.x, such as Activation Date.</summary>
    public string Name { get; init; } = string.Concat(Tag.ToString().Select(letter => char.IsUpper(letter) ? $" {letter}" : $"{letter}"))[1..];

    public bool IsOfCertificate { get; private init; }

    /// <summary>The attribute's place in lists.</summary>
    public int Rank => Array.FindIndex(All, rule => rule.Tag == Tag);

    /// <summary>Refuses fields that are unknown, repeated or of the wrong type, because other clients could not read them.</summary>
    public Ttlv CheckFields(Ttlv structure)
    {
        foreach (var field in structure.Only(Fields).Items)
        {
            field.Expect(TypeOf(field.Tag));
            if (!CanRepeat(field.Tag))
            {
                structure.Find(field.Tag); // Refuses a repeated field.
            }
        }

        return structure;
    }

    private static bool CanRepeat(KmipTag field) =>
        field is SubjectAlternativeName or IssuerAlternativeName or CertificateSubjectAlternativeName or CertificateIssuerAlternativeName;

    private static ItemType TypeOf(KmipTag field) =>
        field switch
        {
            AlternativeNameValue or ApplicationNamespace or ApplicationData or LinkedObjectIdentifier or NameValue or RevocationMessage => ItemType.TextString,
            Qlength or IvLength or TagLength or SaltLength => ItemType.Integer,
            UsageLimitsTotal or UsageLimitsCount => ItemType.LongInteger,
            DigestValue or PSource => ItemType.ByteString,
            SubjectDistinguishedName or SubjectAlternativeName or IssuerDistinguishedName or IssuerAlternativeName or CertificateSerialNumber =>
                ItemType.ByteString,
            CertificateSubjectDistinguishedName or CertificateSubjectAlternativeName or SerialNumber => ItemType.TextString,
            CertificateIssuerDistinguishedName or CertificateIssuerAlternativeName or Issuer => ItemType.TextString,
            RandomIv => ItemType.Boolean,
            _ => ItemType.Enumeration,
        };
}
