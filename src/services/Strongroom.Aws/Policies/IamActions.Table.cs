using Strongroom.Aws.ApiModels;

namespace Strongroom.Aws.Policies;

/// <summary>IAM's actions, for the check of policies. The served ones come from the API's model.</summary>
internal static class IamActions
{
    // The first of these members that a request has names its resource, as in IamTarget.
    private static readonly (string Member, string Resource)[] Targets =
    [
        ("GroupName", "group/"),
        ("RoleName", "role/"),
        ("UserName", "user/"),
        ("PolicyName", "policy/"),
        ("PolicyArn", "policy/"),
        ("OpenIDConnectProviderArn", "oidc-provider/"),
        ("Url", "oidc-provider/"),
        ("AccessKeyId", "user/"),
    ];

    // AWS's other actions. The console checks a few of them. A policy may name them with any of IAM's resources.
    private static readonly string[] Others =
    [
        "AcceptDelegationRequest AcquireRole AddRoleToInstanceProfile AssociateDelegationRequest ChangePassword CreateAccountAlias CreateDelegationRequest",
        "CreateInstanceProfile CreateLoginProfile CreateSAMLProvider CreateServiceLinkedRole CreateServiceSpecificCredential CreateVirtualMFADevice",
        "DeactivateMFADevice DeleteAccountAlias DeleteAccountPasswordPolicy DeleteCloudFrontPublicKey DeleteInstanceProfile DeleteLoginProfile",
        "DeleteRolePermissionsBoundary DeleteSAMLProvider DeleteSSHPublicKey DeleteServerCertificate DeleteServiceLinkedRole",
        "DeleteServiceSpecificCredential DeleteSigningCertificate DeleteUserPermissionsBoundary DeleteVirtualMFADevice",
        "DisableOrganizationsRootCredentialsManagement DisableOrganizationsRootSessions DisableOutboundWebIdentityFederation EnableMFADevice",
        "EnableOrganizationsRootCredentialsManagement EnableOrganizationsRootSessions EnableOutboundWebIdentityFederation GenerateCredentialReport",
        "GenerateOrganizationsAccessReport GenerateServiceLastAccessedDetails GetAccountAuthorizationDetails GetAccountEmailAddress GetAccountName",
        "GetAccountPasswordPolicy GetAccountProperties GetAccountSummary GetCloudFrontPublicKey GetContextKeysForCustomPolicy",
        "GetContextKeysForPrincipalPolicy GetCredentialReport GetDelegationRequest GetHumanReadableSummary GetInstanceProfile GetLoginProfile GetMFADevice",
        "GetOrganizationsAccessReport GetOutboundWebIdentityFederationInfo GetRoleTemplateVersion GetSAMLProvider GetSSHPublicKey GetServerCertificate",
        "GetServiceLastAccessedDetails GetServiceLastAccessedDetailsWithEntities GetServiceLinkedRoleDeletionStatus ListAccountAliases",
        "ListCloudFrontPublicKeys ListDelegationRequests ListInstanceProfileTags ListInstanceProfiles ListMFADeviceTags ListMFADevices",
        "ListOrganizationsFeatures ListPoliciesGrantingServiceAccess ListSAMLProviderTags ListSAMLProviders ListSSHPublicKeys",
        "ListSTSRegionalEndpointsStatus ListServerCertificateTags ListServerCertificates ListServiceSpecificCredentials ListSigningCertificates",
        "ListVirtualMFADevices PassRole PutAccountProperties PutRolePermissionsBoundary PutUserPermissionsBoundary RejectDelegationRequest",
        "RemoveRoleFromInstanceProfile ResetServiceSpecificCredential ResyncMFADevice SendDelegationToken SetSTSRegionalEndpointStatus",
        "SetSecurityTokenServicePreferences SimulateCustomPolicy SimulatePrincipalPolicy TagInstanceProfile TagMFADevice TagSAMLProvider",
        "TagServerCertificate UntagInstanceProfile UntagMFADevice UntagSAMLProvider UntagServerCertificate UpdateAccountEmailAddress UpdateAccountName",
        "UpdateAccountPasswordPolicy UpdateCloudFrontPublicKey UpdateDelegationRequest UpdateGroup UpdateLoginProfile UpdateSAMLProvider",
        "UpdateSSHPublicKey UpdateServerCertificate UpdateServiceSpecificCredential UpdateSigningCertificate UpdateUser UploadCloudFrontPublicKey",
        "UploadSSHPublicKey UploadServerCertificate UploadSigningCertificate",
    ];

    public static PolicyAction[] All { get; } =
    [
        .. ServiceModel.Iam.Operations.Values.Select(operation => new PolicyAction($"iam:{operation.Name}", [ResourceOf(operation)], [])),
        .. Others.SelectMany(names => names.Split(' ')).Select(name => new PolicyAction($"iam:{name}", [""], [])),
    ];

    // Returns the resource of the first target that the operation's input names, or "*".
    private static string ResourceOf(ServiceOperation operation) =>
        Targets.Where(target => operation.Input.Members.ContainsKey(target.Member)).Select(target => target.Resource).FirstOrDefault("*");
}
