using System.Collections.Frozen;
using System.Globalization;

namespace Strongroom.Aws.Policies;

/// <summary>
/// The condition keys that policies can use. The server has values for some of them. The others are AWS keys that have no value for callers
/// like Strongroom's, who use no organisation, device, network or service of AWS. Other keys have values only if they belong to IAM or a provider. A
/// policy with an unknown key of aws, kms, sts or cloudhsm is refused, because a Deny with it would never apply.
/// </summary>
public static class ConditionKeys
{
    // Number of keys that have a value in most requests, including those of KMS.
    private const int ExpectedKeys = 30;

    private static readonly FrozenSet<string> KeysWithValues = IgnoreCaseSet(
        "aws:CurrentTime",
        "aws:EpochTime",
        "aws:FederatedProvider",
        "aws:MultiFactorAuthPresent",
        "aws:PrincipalAccount",
        "aws:PrincipalArn",
        "aws:PrincipalIsAWSService",
        "aws:PrincipalType",
        "aws:Referer",
        "aws:RequestedRegion",
        "aws:ResourceAccount",
        "aws:SecureTransport",
        "aws:SourceIp",
        "aws:TagKeys",
        "aws:TokenIssueTime",
        "aws:UserAgent",
        "aws:userid",
        "aws:username",
        "aws:ViaAWSService",
        "kms:BypassPolicyLockoutSafetyCheck",
        "kms:CallerAccount",
        "kms:CustomerMasterKeySpec",
        "kms:CustomerMasterKeyUsage",
        "kms:DataKeyPairSpec",
        "kms:EncryptionAlgorithm",
        "kms:EncryptionContextKeys",
        "kms:ExpirationModel",
        "kms:GrantConstraintType",
        "kms:GrantIsForAWSResource",
        "kms:GrantOperations",
        "kms:GranteePrincipal",
        "kms:KeyAgreementAlgorithm",
        "kms:KeyOrigin",
        "kms:KeySpec",
        "kms:KeyUsage",
        "kms:MacAlgorithm",
        "kms:MessageType",
        "kms:MultiRegion",
        "kms:MultiRegionKeyType",
        "kms:PrimaryRegion",
        "kms:ReEncryptOnSameKey",
        "kms:ReplicaRegion",
        "kms:RequestAlias",
        "kms:ResourceAliases",
        "kms:RetiringPrincipal",
        "kms:RotationPeriodInDays",
        "kms:ScheduleKeyDeletionPendingWindowInDays",
        "kms:SigningAlgorithm",
        "kms:TrailingDaysWithoutKeyUsage",
        "kms:ValidTo",
        "kms:WrappingAlgorithm",
        "kms:WrappingKeySpec",
        "sts:ExternalId",
        "sts:RoleSessionName",
        "sts:TransitiveTagKeys"
    );

    private static readonly FrozenSet<string> AlwaysAbsentKeys = IgnoreCaseSet(
        "aws:AssumedRoot",
        "aws:CalledVia",
        "aws:CalledViaAWSMCP",
        "aws:CalledViaFirst",
        "aws:CalledViaLast",
        "aws:ChatbotSourceArn",
        "aws:Ec2InstanceSourcePrivateIPv4",
        "aws:Ec2InstanceSourceVpc",
        "aws:IsMcpServiceAction",
        "aws:MultiFactorAuthAge",
        "aws:PrincipalOrgID",
        "aws:PrincipalOrgPaths",
        "aws:PrincipalServiceName",
        "aws:PrincipalServiceNamesList",
        "aws:ResourceOrgID",
        "aws:ResourceOrgPaths",
        "aws:SourceAccount",
        "aws:SourceArn",
        "aws:SourceIdentity",
        "aws:SourceOrgID",
        "aws:SourceOrgPaths",
        "aws:SourceOwner",
        "aws:SourceVpc",
        "aws:SourceVpcArn",
        "aws:SourceVpce",
        "aws:ViaAWSMCPService",
        "aws:VpceAccount",
        "aws:VpceOrgID",
        "aws:VpceOrgPaths",
        "aws:VpcSourceIp",
        "kms:GrantConstraintSourceArn",
        "kms:GranteeServicePrincipal",
        "kms:RetiringServicePrincipal",
        "kms:ViaService",
        "sts:AWSServiceName",
        "sts:DurationSeconds",
        "sts:RequestContextProviders",
        "sts:SourceIdentity",
        "sts:TaskPolicyArn"
    );

    private static readonly FrozenSet<string> OwnServices = IgnoreCaseSet("aws", "cloudhsm", "kms", "sts");

    private static readonly FrozenSet<string> MultiValuedKeys = IgnoreCaseSet(
        "aws:TagKeys",
        "kms:EncryptionContextKeys",
        "kms:GrantOperations",
        "kms:ResourceAliases",
        "sts:TransitiveTagKeys"
    );

    private static readonly string[] False = ["false"];

    // Keys that end with a name from the request.
    private static readonly string[] ClientNamedPrefixes =
    [
        "aws:RequestTag/",
        "aws:ResourceTag/",
        "aws:PrincipalTag/",
        "kms:EncryptionContext:",
        "kms:RecipientAttestation:",
    ];

    /// <summary>
    /// The value for a switch that a request omits. The operator Null finds no value, as in AWS. Other operators find false, which stored policies rely on.
    /// </summary>
    public static string[] OmittedFalse { get; } = ["false"];

    public static bool IsKnown(string key) => KeysWithValues.Contains(key) || AlwaysAbsentKeys.Contains(key) || IsNamedByClient(key) || IsOfOtherService(key);

    /// <exception cref="PolicyException">A variable in one of these texts is not a known key.</exception>
    internal static void RequireKnownVariables(string[] texts)
    {
        if (texts.SelectMany(Wildcards.VariablesOf).FirstOrDefault(key => !IsKnown(key)) is { } unknown)
        {
            throw new PolicyException($"The variable ${{{unknown}}} is not supported. Supported variables: {SupportedKeysText}.");
        }
    }

    /// <summary>Whether a client chooses the end of the key's name, as in aws:RequestTag/NAME.</summary>
    /// <remarks>Such a key can have several values.</remarks>
    internal static bool IsNamedByClient(string key) => Array.Exists(ClientNamedPrefixes, family => key.StartsWith(family, StringComparison.OrdinalIgnoreCase));

    internal static bool IsAlwaysAbsent(string key) => AlwaysAbsentKeys.Contains(key);

    /// <summary>Whether a request can have several values for the key.</summary>
    internal static bool CanBeList(string key)
    {
        // Any claim of an OIDC token can be a list, except its subject.
        bool IsClaim() => IsOfOtherService(key) && !key.StartsWith("iam:", StringComparison.OrdinalIgnoreCase);
        return MultiValuedKeys.Contains(key) || (IsClaim() && !key.EndsWith(":sub", StringComparison.OrdinalIgnoreCase));
    }

    public static string SupportedKeysText =>
        string.Join(
            ", ",
            KeysWithValues.Concat(AlwaysAbsentKeys).Concat(ClientNamedPrefixes.Select(family => family + "…")).Order(StringComparer.OrdinalIgnoreCase)
        );

    internal static Dictionary<string, string[]> CreateContext(Caller caller, CallOrigin origin, DateTimeOffset now, string? service = null)
    {
        var context = CreateContext(origin, now);

        // An empty list means that the key is absent. As in AWS, only temporary credentials have the MFA key.
        var isTemporary = caller.SessionBegan is not null || caller.RoleArn is not null;
        context["aws:MultiFactorAuthPresent"] = isTemporary ? False : [];
        context["aws:PrincipalAccount"] = [caller.AccountId];
        context["aws:PrincipalArn"] = [Partitions.ToShown(caller.PrincipalArn, origin.Region)];
        context["aws:PrincipalIsAWSService"] = False;
        context["aws:PrincipalType"] = [caller.RoleArn is null ? "User" : "AssumedRole"];
        context["aws:RequestedRegion"] = [origin.Region];
        context["aws:ResourceAccount"] = [caller.AccountId]; // an API whose resources can belong to other accounts replaces this value
        context["aws:TokenIssueTime"] = caller.SessionBegan is { } began ? [FormatTime(began)] : [];
        context["aws:userid"] = [caller.UserId];
        context["aws:username"] = caller.RoleArn is null ? [caller.Arn[(caller.Arn.LastIndexOf('/') + 1)..]] : [];
        context["aws:ViaAWSService"] = False;
        context["kms:CallerAccount"] = service == "kms" ? [caller.AccountId] : [];
        return context;
    }

    /// <summary>Returns the condition keys that don't depend on a caller, so unsigned requests have them too.</summary>
    internal static Dictionary<string, string[]> CreateContext(CallOrigin origin, DateTimeOffset now) =>
        new(ExpectedKeys, StringComparer.OrdinalIgnoreCase)
        {
            ["aws:CurrentTime"] = [FormatTime(now)],
            ["aws:EpochTime"] = [now.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture)],
            ["aws:Referer"] = string.IsNullOrEmpty(origin.Referer) ? [] : [origin.Referer],
            ["aws:SecureTransport"] = [origin.IsSecure ? "true" : "false"],
            ["aws:SourceIp"] = [origin.Address],
            ["aws:UserAgent"] = string.IsNullOrEmpty(origin.UserAgent) ? [] : [origin.UserAgent],
        };

    // Whether the key is of another service (s3:prefix) or of a provider (token.actions.githubusercontent.com:sub).
    private static bool IsOfOtherService(string key) =>
        key.Split(':', 2) is [{ Length: > 0 } service, { Length: > 0 }]
        && !OwnServices.Contains(service)
        && service.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '.' or '/' or '_');

    private static string FormatTime(DateTimeOffset time) => time.UtcDateTime.ToString("s", CultureInfo.InvariantCulture) + "Z";

    private static FrozenSet<string> IgnoreCaseSet(params string[] names) => names.ToFrozenSet(StringComparer.OrdinalIgnoreCase);
}
