using Strongroom.WebConsole.Activity;
using Strongroom.WebConsole.Clusters;
using Strongroom.WebConsole.Keys;
using Strongroom.WebConsole.Logins;
using Strongroom.WebConsole.Overview;
using Strongroom.WebConsole.People;
using Strongroom.Wire;
using static Strongroom.WebConsole.Serving.RouteAccess;
using Handler = System.Func<Strongroom.WebConsole.Serving.Visit, System.Threading.Tasks.Task<Strongroom.WebConsole.Serving.Reply>>;

namespace Strongroom.WebConsole.Serving;

/// <summary>All pages and actions of the console, each with its permission and quorum service.</summary>
internal static class Routes
{
    private const string Login = "It is a step of a login, which checks its own proof.";
    private const string Parts = "It changes nothing, and the APIs check each part that it shows.";
    private const string Own = "It concerns only the person's own session or login.";
    private const string Proof = "The HSMs check the cluster user's password and second factor.";
    private const string Approval = "It is a step of a quorum's approval.";
    private const string Owner = "The HSMs let a crypto user create and delete its own keys without approvals.";
    private const string InCluster = ClusterLogin.Permission;

    public static IReadOnlyList<ConsoleRoute> All { get; } =
    [
        Get("login", LoginPages.ShowAsync, Open(Login)),
        Post("login", LoginPages.LogInWithPasswordAsync, Open(Login)),
        Get("login/once", AddressLogin.ShowAsync, Open(Login)),
        Post("login/once", AddressLogin.UseAsync, Open(Login)),
        Get("login/company", CompanyLogin.BeginAsync, Open(Login)),
        Get("login/callback", CompanyLogin.FinishAsync, Open(Login)),
        Get("login/finish", CompanyLogin.FinishAsync, Open(Login)),
        Post("logout", LoginPages.LogOutAsync, Open(Own)),
        // The person
        Get("", OverviewPage.ShowAsync, Session(Parts)),
        Post("stay", _ => Task.FromResult<Reply>(new Fragment("")), Session(Own)),
        Get("account", AccountPage.ShowAsync, Session(Own)),
        Post("account/login", AccountPage.SetLoginAsync, Session(Own, "signin:ChangePassword")),
        Post("account/role", CompanyLogin.SwitchRoleAsync, Session(Own)),
        Post("account/credentials", SessionCredentials.CreateAsync, Api(SessionCredentials.Permission)),
        Post("account/region", RegionMenu.ChangeAsync, Session(Own)),
        // KMS keys
        Get("keys", KeyListPage.ShowAsync, Api("kms:ListKeys")),
        Get("keys/export", KeyListPage.ExportAsync, Api("kms:ListKeys")),
        Get("keys/new", NewKeyPage.ShowAsync, Session(Parts)),
        Get("keys/people", PeopleChoice.FindAsync, Session(Parts)),
        Post("keys/new", NewKeyPage.CreateAsync, Api("kms:CreateKey", "kms:CreateAlias")),
        Post("keys/new/policy", NewKeyPage.ShowPolicyAsync, Session("It only shows the form's input as a policy.")),
        Get("key", KeyPage.ShowAsync, Api("kms:DescribeKey")),
        .. Calls("key/change", KeyChanges.RunAsync, "kms", "EnableKey DisableKey ScheduleKeyDeletion CancelKeyDeletion UpdateKeyDescription"),
        .. Calls("key/change", KeyChanges.RunAsync, "kms", "RotateKeyOnDemand EnableKeyRotation DisableKeyRotation"),
        .. Calls("key/change", KeyChanges.RunAsync, "kms", "CreateAlias DeleteAlias TagResource UntagResource PutKeyPolicy CreateGrant RevokeGrant"),
        Post("key/preview", KeyPolicyTab.PreviewAsync, Api("iam:SimulatePrincipalPolicy", "kms:GetKeyPolicy")),
        Post("key/encrypt", KeyTrialTab.EncryptAsync, Api("kms:Encrypt")),
        Post("key/decrypt", KeyTrialTab.DecryptAsync, Api("kms:Decrypt")),
        Get("key/public", KeyDetailsTab.DownloadPublicKeyAsync, Api("kms:GetPublicKey")),
        Get("use", UseKeyPage.ShowAsync, Session(Parts)),
        Get("use/ca", UseKeyPage.DownloadAuthorityAsync, Session("The certificate of the endpoint's CA is public.")),
        // KMIP
        Get("kmip", KmipPage.ShowClientsAsync, Api("kms:ListKmipClients")),
        Get("kmip/objects", KmipPage.ShowObjectsAsync, Api("kms:ListKmipObjects")),
        Post("kmip/revoke", KmipPage.RevokeAsync, Api("kms:RevokeKmipClient")),
        Post("kmip/restore", KmipPage.RestoreAsync, Api("kms:RestoreKmipObject")),
        // Key stores
        Get("stores", KeyStoresPage.ShowAsync, Api("kms:DescribeCustomKeyStores")),
        Post("stores/change", KeyStoreChanges.RunAsync, Api("kms:CreateCustomKeyStore"), "create-cluster"),
        Post("stores/change", KeyStoreChanges.RunAsync, Api("kms:CreateCustomKeyStore"), "create-external"),
        Post("stores/change", KeyStoreChanges.RunAsync, Api("kms:UpdateCustomKeyStore"), "update"),
        Post("stores/change", KeyStoreChanges.RunAsync, Api("kms:ConnectCustomKeyStore"), "connect"),
        Post("stores/change", KeyStoreChanges.RunAsync, Api("kms:DisconnectCustomKeyStore"), "disconnect"),
        Post("stores/change", KeyStoreChanges.RunAsync, Api("kms:DeleteCustomKeyStore"), "delete"),
        // Clusters, through the CloudHSM API
        Get("clusters", ClusterListPage.ShowAsync, Api("cloudhsm:DescribeClusters")),
        Post("clusters/new", ClusterChanges.CreateAsync, Api("cloudhsm:CreateCluster", "cloudhsm:TagResource")),
        Get("backups", BackupsPage.ShowAsync, Api("cloudhsm:DescribeBackups")),
        .. Calls("backups/change", BackupsPage.ChangeAsync, "cloudhsm", "CopyBackupToRegion DeleteBackup RestoreBackup"),
        Get("cluster", ClusterPage.ShowAsync, Api("cloudhsm:DescribeClusters")),
        Get("cluster/certificate", ClusterSetup.DownloadAsync, Api("cloudhsm:DescribeClusters")),
        .. Calls("cluster/change", ClusterChanges.RunAsync, "cloudhsm", "CreateHsm DeleteHsm InitializeCluster ModifyCluster TagResource DeleteCluster"),
        // Clusters, at their HSMs
        Post(
            "cluster/activate",
            ClusterSetup.ActivateAsync,
            Cluster("cloudhsm:InitializeCluster", "strongroom:ActivateCluster", "A cluster has no admins who could approve before it is active.")
        ),
        Post("cluster/login", ClusterLoginForm.LogInAsync, Cluster(InCluster, "signin:ClusterLogin", Proof)),
        Get("cluster/challenge", ClusterLoginForm.DownloadChallengeAsync, Cluster(InCluster, null, Proof)),
        Post("cluster/second-factor", ClusterLoginForm.FinishAsync, Cluster(InCluster, "signin:ClusterLogin", Proof)),
        Post("cluster/logout", ClusterLoginForm.LogOutAsync, Session(Own)),
        Post("cluster/user", ClusterUsersTab.ChangeAsync, Cluster(InCluster, "strongroom:CreateClusterUser", QuorumService.User), "create"),
        Post("cluster/user", ClusterUsersTab.ChangeAsync, Cluster(InCluster, "strongroom:SetClusterPassword", QuorumService.User), "password"),
        Post("cluster/user", ClusterUsersTab.ChangeAsync, Cluster(InCluster, "strongroom:DeleteClusterUser", QuorumService.User), "delete"),
        Post("cluster/user", ClusterUsersTab.ChangeAsync, Cluster(InCluster, "strongroom:SetClusterQuorum", QuorumService.Quorum), "quorum"),
        Post("cluster/key", ClusterKeyChanges.RunAsync, Cluster(InCluster, "strongroom:CreateClusterKey", Owner), "create"),
        Post("cluster/key", ClusterKeyChanges.RunAsync, Cluster(InCluster, "strongroom:DeleteClusterKey", Owner), "delete"),
        Post("cluster/key", ClusterKeyChanges.RunAsync, Cluster(InCluster, "strongroom:ShareClusterKey", QuorumService.KeyManagement), "share"),
        Post("cluster/key", ClusterKeyChanges.RunAsync, Cluster(InCluster, "strongroom:UnshareClusterKey", QuorumService.KeyManagement), "unshare"),
        Get("cluster/token", ApprovalsTab.DownloadAsync, Cluster(InCluster, null, Approval)),
        Post("cluster/approve", ApprovalsTab.ApproveAsync, Cluster(InCluster, "strongroom:ApproveClusterChange", Approval)),
        Post("cluster/withdraw", ApprovalsTab.WithdrawAsync, Cluster(InCluster, "strongroom:WithdrawClusterChange", Approval)),
        // People and programs. The parameter kind selects users, groups or roles, and so their own List and Get permissions.
        Get("people", PeoplePage.ShowAsync, Api("iam:ListUsers", "iam:ListGroups", "iam:ListRoles")),
        Get("person", IdentityPage.ShowAsync, Api("iam:GetUser", "iam:GetGroup", "iam:GetRole")),
        .. Calls("people/change", PeopleChanges.RunAsync, "iam", "CreateUser DeleteUser PutUserPolicy DeleteUserPolicy"),
        .. Calls("people/change", PeopleChanges.RunAsync, "iam", "CreateAccessKey UpdateAccessKey DeleteAccessKey CreateLoginProfile DeleteLoginProfile"),
        .. Calls("people/change", PeopleChanges.RunAsync, "iam", "CreateGroup DeleteGroup PutGroupPolicy DeleteGroupPolicy AddUserToGroup RemoveUserFromGroup"),
        .. Calls("people/change", PeopleChanges.RunAsync, "iam", "CreateRole DeleteRole PutRolePolicy DeleteRolePolicy UpdateAssumeRolePolicy"),
        Get("applications", ApplicationsPage.ShowAsync, Api("strongroom:ListApplications")),
        Get("application", ApplicationPage.ShowAsync, Api("strongroom:DescribeApplication")),
        Get("sessions", SessionsPage.ShowAsync, Console("strongroom:ListSessions", null)),
        Post("sessions/end", SessionsPage.EndAsync, Console("strongroom:EndSession", "strongroom:EndSession")),
        // Oversight
        Get("health", HealthPage.ShowAsync, Api("strongroom:DescribeDeployment")),
        Get("rules", RulesPage.ShowAsync, Session(Parts)),
        Get("activity", ActivityPage.ShowAsync, Api("cloudtrail:LookupEvents")),
        Get("activity/export", ActivityPage.ExportAsync, Api("cloudtrail:LookupEvents")),
        Post("activity/verify", ActivityPage.VerifyAsync, Api("strongroom:VerifyTrail")),
    ];

    private static Dictionary<(string Method, string Path, string Operation), ConsoleRoute> ByAddress { get; } =
        All.ToDictionary(route => (route.Method, route.Path, route.Operation));

    public static ConsoleRoute? Find(string method, string path, string operationText) => ByAddress.GetValueOrDefault((method, path, operationText));

    private static ConsoleRoute Get(string path, Handler run, RouteAccess access) => new("GET", path, run, access);

    private static ConsoleRoute Post(string path, Handler run, RouteAccess access, string operationText = "") =>
        new("POST", path, run, access) { Operation = operationText };

    // Actions that have the name of the one operation that they call.
    private static IEnumerable<ConsoleRoute> Calls(string path, Handler run, string api, string operations) =>
        operations.Split(' ').Select(operation => Post(path, run, Api($"{api}:{operation}"), operation));
}
