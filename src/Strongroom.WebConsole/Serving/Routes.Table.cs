using Strongroom.WebConsole.Activity;
using Strongroom.WebConsole.Clusters;
using Strongroom.WebConsole.Keys;
using Strongroom.WebConsole.KeyStores;
using Strongroom.WebConsole.Logins;
using Strongroom.WebConsole.Overview;
using Strongroom.WebConsole.People;
using Strongroom.WebConsole.Rules;

namespace Strongroom.WebConsole.Serving;

/// <summary>All addresses of the console, by method and path.</summary>
internal static class Routes
{
    /// <summary>The only routes that need no session.</summary>
    public static Dictionary<string, Func<Visit, Task<Reply>>> Open { get; } =
        new()
        {
            ["GET login"] = LoginPages.ShowAsync,
            ["POST login"] = LoginPages.WithPasswordAsync,
            ["GET login/once"] = LoginPages.WithAddressAsync,
            ["GET login/company"] = CompanyLogin.BeginAsync,
            ["GET login/callback"] = CompanyLogin.ReturnAsync,
            ["GET login/finish"] = CompanyLogin.FinishAsync,
            ["POST logout"] = LoginPages.LogOutAsync,
        };

    public static Dictionary<string, Func<Visit, Task<Reply>>> Closed { get; } =
        new()
        {
            ["GET "] = OverviewPage.ShowAsync,
            ["POST stay"] = _ => Task.FromResult<Reply>(new Fragment("")),
            ["GET account"] = AccountPage.ShowAsync,
            ["POST account/login"] = AccountPage.SetLoginAsync,
            ["POST account/region"] = AccountPage.SetRegionAsync,

            ["GET keys"] = KeyListPage.ShowAsync,
            ["GET keys/export"] = KeyListPage.ExportAsync,
            ["GET keys/new"] = NewKeyPage.ShowAsync,
            ["POST keys/new"] = NewKeyPage.CreateAsync,
            ["POST keys/new/policy"] = NewKeyPage.ShowPolicyAsync,
            ["GET key"] = KeyPage.ShowAsync,
            ["POST key/change"] = KeyChanges.RunAsync,
            ["POST key/preview"] = KeyPolicyTab.PreviewAsync,
            ["POST key/encrypt"] = KeyTrialTab.EncryptAsync,
            ["POST key/decrypt"] = KeyTrialTab.DecryptAsync,

            ["GET stores"] = KeyStoresPage.ShowAsync,
            ["POST stores/change"] = KeyStoreChanges.RunAsync,

            ["GET clusters"] = ClusterListPage.ShowAsync,
            ["POST clusters/new"] = ClusterChanges.CreateAsync,
            ["GET backups"] = BackupsPage.ShowAsync,
            ["POST backups/change"] = BackupsPage.ChangeAsync,
            ["GET cluster"] = ClusterPage.ShowAsync,
            ["GET cluster/certificate"] = ClusterSetup.DownloadAsync,
            ["POST cluster/change"] = ClusterChanges.RunAsync,
            ["POST cluster/activate"] = ClusterSetup.ActivateAsync,
            ["POST cluster/login"] = ClusterLoginForm.LogInAsync,
            ["GET cluster/challenge"] = ClusterLoginForm.DownloadChallengeAsync,
            ["POST cluster/second-factor"] = ClusterLoginForm.FinishAsync,
            ["POST cluster/logout"] = ClusterLoginForm.LogOutAsync,
            ["POST cluster/user"] = ClusterUsersTab.ChangeAsync,
            ["POST cluster/key"] = ClusterKeyChanges.RunAsync,
            ["GET cluster/token"] = ApprovalsTab.DownloadAsync,
            ["POST cluster/approve"] = ApprovalsTab.ApproveAsync,
            ["POST cluster/withdraw"] = ApprovalsTab.WithdrawAsync,

            ["GET people"] = PeoplePage.ShowAsync,
            ["GET person"] = IdentityPage.ShowAsync,
            ["POST people/change"] = PeopleChanges.RunAsync,

            ["GET rules"] = RulesPage.ShowAsync,

            ["GET activity"] = ActivityPage.ShowAsync,
            ["GET activity/export"] = ActivityPage.ExportAsync,
            ["POST activity/verify"] = ActivityPage.VerifyAsync,
        };
}
