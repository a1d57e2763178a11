using Strongroom.Aws.ApiModels;

namespace Strongroom.Aws.Policies;

/// <summary>The values that a condition key can have. Keys with free text have no row.</summary>
/// <param name="Words">Describes the values in a message.</param>
/// <param name="Forms">See <see cref="ValueForm"/>.</param>
/// <param name="IsEnumeration">Whether the forms are the values themselves.</param>
internal sealed record ConditionValues(string Words, string[] Forms, bool IsEnumeration = false)
{
    private const string Account = "############";
    private const string Iam = $"arn:aws~:iam::{Account}:";
    private const string UserOrRole = $"{Iam}user/~ {Iam}user/*/~ {Iam}role/~ {Iam}role/*/~";

    // Functions, so that KMS's model is read only for a policy that needs it.
    private static readonly (string Keys, Func<ConditionValues> Create)[] Rows =
    [
        ("aws:PrincipalArn", () => Like("the ARN of a user or role, and a session has the ARN of its role", UserOrRole)),
        ("aws:PrincipalAccount aws:ResourceAccount kms:CallerAccount", () => Like("an account's 12 digits", Account)),
        ("aws:PrincipalType", () => OneOf("User", "AssumedRole")),
        ("aws:userid", () => Like("a user's id (AIDA…), or a role's id with a session's name (AROA…:NAME)", "AIDA~ AROA~:!")),
        ("aws:username sts:RoleSessionName", () => Like("a name without a path or ARN", "~")),
        ("aws:FederatedProvider", () => Like("the ARN of an OpenID Connect provider", $"{Iam}oidc-provider/!")),
        ("iam:PolicyARN", () => Like("the ARN of a policy", "arn:aws~:iam::~:policy/~ arn:aws~:iam::~:policy/*/~")),
        ("aws:RequestedRegion kms:PrimaryRegion kms:ReplicaRegion", () => Like("the name of a region", "~")),
        ("aws:SourceIp", () => Like("one address, so compare networks with IpAddress", "^")),
        ("aws:CurrentTime aws:TokenIssueTime", () => Like("a time such as 2030-01-31T12:00:00Z", "####-##-##T##:##:##Z")),
        ("aws:EpochTime kms:ValidTo kms:TrailingDaysWithoutKeyUsage", () => Like("a number", "#~")),
        ("aws:MultiFactorAuthPresent aws:PrincipalIsAWSService aws:SecureTransport aws:ViaAWSService", () => OneOf("true", "false")),
        ("kms:BypassPolicyLockoutSafetyCheck kms:GrantIsForAWSResource kms:MultiRegion kms:ReEncryptOnSameKey", () => OneOf("true", "false")),
        ("kms:RequestAlias kms:ResourceAliases", () => Like("a name such as alias/orders", "alias/!")),
        ("kms:GranteePrincipal kms:RetiringPrincipal", () =>
            Like("the ARN of an account, user, role or session", $"{UserOrRole} {Iam}root arn:aws~:sts::{Account}:! {Account} AIDA~ AROA! ~.amazonaws.~")
        ),
        ("kms:KeySpec kms:CustomerMasterKeySpec", () => FromKmsEnum("CreateKey", "KeySpec")),
        ("kms:KeyUsage kms:CustomerMasterKeyUsage", () => FromKmsEnum("CreateKey", "KeyUsage")),
        ("kms:KeyOrigin", () => FromKmsEnum("CreateKey", "Origin")),
        ("kms:DataKeyPairSpec", () => FromKmsEnum("GenerateDataKeyPair", "KeyPairSpec")),
        ("kms:EncryptionAlgorithm", () => FromKmsEnum("Encrypt", "EncryptionAlgorithm")),
        ("kms:ExpirationModel", () => FromKmsEnum("ImportKeyMaterial", "ExpirationModel")),
        ("kms:GrantOperations", () => FromKmsEnum("CreateGrant", "Operations")),
        ("kms:KeyAgreementAlgorithm", () => FromKmsEnum("DeriveSharedSecret", "KeyAgreementAlgorithm")),
        ("kms:MacAlgorithm", () => FromKmsEnum("GenerateMac", "MacAlgorithm")),
        ("kms:MessageType", () => FromKmsEnum("Sign", "MessageType")),
        ("kms:SigningAlgorithm", () => FromKmsEnum("Sign", "SigningAlgorithm")),
        ("kms:WrappingAlgorithm", () => FromKmsEnum("GetParametersForImport", "WrappingAlgorithm")),
        ("kms:WrappingKeySpec", () => FromKmsEnum("GetParametersForImport", "WrappingKeySpec")),
        ("kms:GrantConstraintType", () => OneOf("EncryptionContextEquals", "EncryptionContextSubset", "SourceArn")),
        ("kms:MultiRegionKeyType", () => OneOf("PRIMARY", "REPLICA")),
        ("kms:RotationPeriodInDays", () => Between(90, 2560)),
        ("kms:ScheduleKeyDeletionPendingWindowInDays", () => Between(1, 365)),
    ];

    private static readonly Dictionary<string, Lazy<ConditionValues>> ByKey = Rows.SelectMany(row => row.Keys.Split(' '), (row, key) => (Key: key, row.Create))
        .ToDictionary(row => row.Key, row => new Lazy<ConditionValues>(row.Create), StringComparer.OrdinalIgnoreCase);

    public static ConditionValues? Of(string key) => ByKey.GetValueOrDefault(key)?.Value;

    private static ConditionValues Like(string words, string forms) => new(words, forms.Split(' '));

    private static ConditionValues OneOf(params string[] values) => new($"one of {string.Join(", ", values)}", values, IsEnumeration: true);

    private static ConditionValues Between(int min, int max) =>
        new($"a number from {min} to {max}", [.. Enumerable.Range(min, max - min + 1).Select(number => $"{number}")], IsEnumeration: true);

    private static ConditionValues FromKmsEnum(string operation, string member)
    {
        var shape = ServiceModel.Kms.Operations[operation].Input.Members[member];
        return OneOf([.. (shape.Item ?? shape).Values]);
    }
}
