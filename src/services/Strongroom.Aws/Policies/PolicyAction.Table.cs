using System.Collections.Frozen;

namespace Strongroom.Aws.Policies;

/// <summary>
/// The actions that policies can name, as in AWS's Service Authorization Reference. Requests get only the condition keys of their row, and new
/// policies are checked against the rows.
/// </summary>
/// <param name="Resources">The beginnings of the last part of the ARNs on which it is checked. * stands for a check without a resource.</param>
/// <param name="Keys">The keys of its parameters. A key that no row lists, such as kms:KeySpec, can have a value in every action.</param>
public sealed record PolicyAction(string Name, string[] Resources, string[] Keys)
{
    private const string Key = "key/";
    private const string KeyOrAlias = "key/ alias/";
    private const string Scope = "scope/";
    private const string None = "*";
    private const string Any = "";
    private const string Context = "kms:EncryptionContextKeys kms:EncryptionContext:";
    private const string Cipher = $"kms:EncryptionAlgorithm {Context}";
    private const string Recipient = "kms:RecipientAttestation:";
    private const string Bypass = "kms:BypassPolicyLockoutSafetyCheck";
    private const string ForAws = "kms:GrantIsForAWSResource";

    private static readonly (string Service, string Operations, string Resources, string Keys)[] Rows =
    [
        ("kms", "Encrypt GenerateDataKeyWithoutPlaintext", Key, Cipher),
        ("kms", "Decrypt GenerateDataKey", Key, $"{Cipher} {Recipient}"),
        ("kms", "GenerateDataKeyPair", Key, $"{Cipher} {Recipient} kms:DataKeyPairSpec"),
        ("kms", "GenerateDataKeyPairWithoutPlaintext", Key, $"{Cipher} kms:DataKeyPairSpec"),
        ("kms", "ReEncryptFrom ReEncryptTo", Key, $"{Cipher} kms:ReEncryptOnSameKey"),
        ("kms", "Sign Verify", Key, "kms:SigningAlgorithm kms:MessageType"),
        ("kms", "GenerateMac VerifyMac", Key, "kms:MacAlgorithm"),
        ("kms", "DeriveSharedSecret", Key, $"kms:KeyAgreementAlgorithm {Recipient}"),
        ("kms", "Decapsulate", Key, Recipient),
        ("kms", "GenerateRandom", None, Recipient),
        ("kms", "CreateGrant", Key, $"{Context} {ForAws} kms:GrantConstraintType kms:GrantOperations kms:GranteePrincipal kms:RetiringPrincipal"),
        ("kms", "RetireGrant", Key, $"{Context} kms:GrantConstraintType"),
        ("kms", "ListGrants RevokeGrant", Key, ForAws),
        ("kms", "CreateKey CreateKeyWithId SeedKey", None, Bypass),
        ("kms", "PutKeyPolicy ReplaceKeyPolicy", Key, Bypass),
        ("kms", "ReplicateKey", Key, $"{Bypass} kms:ReplicaRegion"),
        ("kms", "UpdatePrimaryRegion", Key, "kms:PrimaryRegion"),
        ("kms", "GetParametersForImport", Key, "kms:WrappingAlgorithm kms:WrappingKeySpec"),
        ("kms", "ImportKeyMaterial", Key, "kms:ExpirationModel kms:ValidTo"),
        ("kms", "EnableKeyRotation", Key, "kms:RotationPeriodInDays"),
        ("kms", "DisableKey", Key, "kms:TrailingDaysWithoutKeyUsage"),
        ("kms", "ScheduleKeyDeletion", Key, "kms:TrailingDaysWithoutKeyUsage kms:ScheduleKeyDeletionPendingWindowInDays"),
        ("kms", "Encapsulate GetPublicKey GetKeyLastUsage GetKeyPolicy ListKeyPolicies ListResourceTags UntagResource UpdateKeyDescription", Key, ""),
        ("kms", "EnableKey CancelKeyDeletion DisableKeyRotation RotateKeyOnDemand GetKeyRotationStatus ListKeyRotations", Key, ""),
        ("kms", "TagResource DeleteImportedKeyMaterial SynchronizeMultiRegionKey", Key, ""),
        ("kms", "DescribeKey CreateAlias UpdateAlias DeleteAlias", KeyOrAlias, ""),
        ("kms", "ListKeys ListAliases ListRetirableGrants RestoreRecords", None, ""),
        ("kms", "CreateCustomKeyStore UpdateCustomKeyStore DescribeCustomKeyStores ConnectCustomKeyStore DisconnectCustomKeyStore", None, ""),
        ("kms", "DeleteCustomKeyStore ListKmipClients ListKmipScopes", None, ""),
        ("kms", "CreateKmipClient RenewKmipClient RevokeKmipClient MoveKmipScope CreateKmipKey ListKmipObjects", $"{Scope} {None}", ""),
        ("kms", "RenameKmipObject RevokeKmipObject DestroyKmipObject RestoreKmipObject UnlockKmipObject", $"{Scope} {None}", ""),
        ("kmip", "Create CreateKeyPair Register ReKey Locate Check Get GetAttributes GetAttributeList Encrypt Decrypt", Any, ""),
        ("kmip", "AddAttribute ModifyAttribute DeleteAttribute SetAttribute Activate Revoke Destroy Import GetSensitive", Any, ""),
        ("sts", "AssumeRoleWithWebIdentity", "role/", "sts:RoleSessionName"),
        ("sts", "AssumeRole TagSession", "role/", "sts:ExternalId sts:RoleSessionName"),
        ("cloudhsm", "CreateCluster", $"backup/ {None}", ""),
        ("cloudhsm", "DescribeClusters", None, ""),
        ("cloudhsm", "DescribeBackups", $"backup/ {None}", ""),
        ("cloudhsm", "CreateHsm DeleteHsm DeleteCluster InitializeCluster ModifyCluster", "cluster/", ""),
        ("cloudhsm", "CopyBackupToRegion DeleteBackup ModifyBackupAttributes RestoreBackup", "backup/", ""),
        ("cloudhsm", "ListTags TagResource UntagResource GetResourcePolicy PutResourcePolicy DeleteResourcePolicy", $"cluster/ backup/ {None}", ""),
    ];

    // The console's own permissions, and AWS's actions as which no call here is checked. The first CloudHSM service shares its prefix with the present one.
    private static readonly (string Service, string Operations)[] NamesOnly =
    [
        ("strongroom", "CreateSessionCredentials DescribeApplication DescribeDeployment EndSession ListApplications ListSessions VerifyTrail"),
        ("cloudhsm", "ClusterLogin"),
        ("sts", "AssumeRoleWithSAML AssumeRoot DecodeAuthorizationMessage GetAccessKeyInfo GetCallerIdentity GetFederationToken"),
        ("sts", "GetServiceBearerToken GetSessionToken SetContext SetSourceIdentity GetDelegatedAccessToken GetWebIdentityToken TagGetWebIdentityToken"),
        ("cloudhsm", "AddTagsToResource RemoveTagsFromResource ListTagsForResource GetConfig ListAvailableZones DescribeHsm ListHsms ModifyHsm"),
        (
            "cloudhsm",
            "CreateHapg DeleteHapg DescribeHapg ListHapgs ModifyHapg CreateLunaClient DeleteLunaClient DescribeLunaClient ListLunaClients ModifyLunaClient"
        ),
    ];

    /// <summary>By name, without regard to case.</summary>
    public static FrozenDictionary<string, PolicyAction> All { get; } =
        Rows.SelectMany(
                row => row.Operations.Split(' '),
                (row, name) => new PolicyAction($"{row.Service}:{name}", row.Resources.Split(' '), row.Keys.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            )
            .ToFrozenDictionary(action => action.Name, StringComparer.OrdinalIgnoreCase);

    private static readonly FrozenSet<string> Listed = All.Values.SelectMany(action => action.Keys).ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    /// <summary>The service in the ARNs of its resources.</summary>
    internal string OwnerOfResources =>
        (Resources[0], Name.Split(':')[0]) switch
        {
            (Scope, _) => "kmip",
            (_, "sts") => "iam",
            (_, var service) => service,
        };

    /// <summary>Whether the table has every action that AWS has for the service of this action or pattern.</summary>
    internal static bool IsComplete(string action) => action.Split(':')[0].ToUpperInvariant() is "KMS" or "KMIP" or "IAM";

    /// <summary>Whether a pattern names one of the table's services, but none of its actions.</summary>
    internal static bool IsUnknown(string pattern) =>
        pattern.Split(':')[0].ToUpperInvariant() is "KMS" or "KMIP" or "IAM" or "STS" or "STRONGROOM" or "CLOUDHSM" or "CLOUDHSMV2"
        && !ListNames().Any(action => Wildcards.Match(pattern, action, context: null, ignoreCase: true));

    internal static IEnumerable<string> ListNames() =>
        Matching("*").Select(action => action.Name).Concat(NamesOnly.SelectMany(row => row.Operations.Split(' '), (row, name) => $"{row.Service}:{name}"));

    internal static IEnumerable<PolicyAction> Matching(string pattern) =>
        All.Values.Concat(IamActions.All).Where(action => Wildcards.Match(pattern, action.Name, context: null, ignoreCase: true));

    /// <summary>Whether a request for this action can have a value for a condition key.</summary>
    internal bool CanHave(string key)
    {
        // A key such as kms:EncryptionContext:team is listed up to its second colon.
        var end = key.IndexOf(':', key.IndexOf(':', StringComparison.Ordinal) + 1);
        var listed = end > 0 ? key[..(end + 1)] : key;
        var isForAllActions = !Listed.Contains(listed);
        return isForAllActions || Keys.Contains(listed, StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>Whether a resource in a policy can match one on which this action is checked. In case of doubt, it can.</summary>
    internal bool CanBeAbout(string pattern)
    {
        if (Wildcards.ArnParts(pattern) is not [_, _, var service, _, _, var resource])
        {
            return pattern.AsSpan().ContainsAny("*?$");
        }

        var at = resource.AsSpan().IndexOfAny("*?$");
        var fixedPart = at >= 0 ? resource[..at] : null;
        var canBeOfService = Wildcards.HasVariables(service) || Wildcards.Match(service, OwnerOfResources, context: null);
        return canBeOfService
            && !resource.StartsWith("key/alias/", StringComparison.Ordinal)
            && Array.Exists(Resources, type => type != None && CanBeOfType(type));

        bool CanBeOfType(string type) =>
            resource.StartsWith(type, StringComparison.Ordinal) || (fixedPart is not null && type.StartsWith(fixedPart, StringComparison.Ordinal));
    }
}
