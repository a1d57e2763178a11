using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Strongroom.Aws.Identities;
using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Wire;
using Role = Strongroom.Wire.Role;

namespace Strongroom.WebConsole.Tests.Browser;

[Collection<InBrowser>]
public sealed class ClusterPageTests(ServedConsole console) : IDisposable
{
    private const string Password = "a-password-1",
        Account = "222222222222";

    private static readonly (string, string)[] NewPassword = [("New password", Password), ("Repeat", Password)];

    private readonly Scratch _files = new();

    /// <summary>One test, because each step needs the cluster of the steps before it. The cluster's account is new, so it begins without anything.</summary>
    [Fact]
    public async Task Empty_account_gets_a_cluster_with_users_keys_a_key_store_approvals_and_backups()
    {
        console.AddUserIn(Account, "operator", "*");
        await using var tab = await console.LogInAsync("operator");
        await tab.SeeAsync("There are no clusters yet");
        foreach (var (page, empty) in new[] { ("keys", "There are no keys yet"), ("stores", "No key stores yet"), ("backups", "There are no backups") })
        {
            await tab.GoAsync(page);
            await tab.SeeAsync(empty);
        }

        var cluster = await SetUpAsync(tab);
        await tab.FollowAsync("Users");
        await tab.FillAsync(("User", "admin"), ("Password", "a wrong password"));
        await tab.PressAsync("Log in to the cluster");
        await tab.SeeAsync("The HSM refused");
        await LogInAsync(tab, cluster, "users", "admin", "admin");
        foreach (var (name, role) in new[] { ("second", "admin"), ("app", "crypto-user"), ("kmsuser", "crypto-user") })
        {
            await tab.DoAsync("Create user", null, [("Name", name), ("Role", role), .. NewPassword]);
        }

        await tab.CheckAsync("cluster-users");
        await ManageKeysAsync(cluster);
        await CheckRulesAsync(tab, cluster);

        // A key store needs two HSMs.
        await tab.GoAsync($"cluster?id={cluster}");
        await tab.DoAsync("Add HSM");
        await tab.Page.Locator("tr:has-text('xx-central-1b') .badge.good").WaitForAsync();
        await tab.Page.Locator("main[data-watch='']").WaitForAsync();
        await tab.CheckAsync("cluster");
        await ConnectKeyStoreAsync(tab);
        await SeeLastUseAsync(tab, cluster);
        await ApproveAsync(tab, cluster);
        await ApproveRequestAsync(tab, cluster);

        // The timeline has the HSM's events between the calls, and none of the first account.
        await tab.GoAsync("activity");
        var timeline = await tab.TextAsync("table");
        Assert.Matches(@"cluster admin\s+CreateUser\s+carol[\s\S]*IAM operator\s+ConnectCustomKeyStore", timeline);
        await tab.CheckAsync("activity");
        await tab.GoAsync("activity?user=user/admin&show=all");
        await tab.SeeAsync("No events match");

        await using var other = await console.LogInAsync();
        await other.GoAsync($"cluster?id={cluster}&tab=users");
        await other.SeeAsync($"Your account has no cluster '{cluster}'");
        await WithdrawAsync(cluster);
        await ChangeHsmsAsync(tab, cluster);
    }

    public void Dispose() => _files.Dispose();

    private static async Task LogInAsync(Tab tab, string cluster, string page, string user, string role)
    {
        await tab.GoAsync($"cluster?id={cluster}&tab={page}");
        await tab.FillAsync(("User", user), ("Role", role), ("Password", Password));
        await tab.SubmitAsync("Log in to the cluster");
    }

    private static async Task ChangeHsmsAsync(Tab tab, string cluster)
    {
        await tab.GoAsync($"cluster?id={cluster}");
        await tab.DoAsync("Remove", "xx-central-1b");
        await tab.Page.Locator("main[data-watch='']").WaitForAsync();
        Assert.DoesNotContain("xx-central-1b", await tab.TextAsync("table"), StringComparison.Ordinal);

        await tab.GoAsync("backups");
        await tab.Page.Locator("main[data-watch='']").WaitForAsync();
        await tab.DoAsync("Copy", null, ("Destination", "xx-west-1"));
        await tab.Page.Locator(".regions summary").ClickAsync();
        await tab.FillAsync(("Another region", "xx-west-1"));
        await tab.SubmitAsync("Change region");
        await tab.GoAsync("backups");
        await tab.Page.Locator("main[data-watch=''] tr:has-text('copied from xx-central-1') .badge.good").WaitForAsync();
        await tab.CheckAsync("backups");
        await tab.DoAsync("Delete", "copied from");
        await tab.SubmitAsync("Cancel deletion");
        await tab.PressAsync("Restore");
        await tab.PressAsync("Restore");
        await tab.SeeAsync($"{cluster} exists");
    }

    private async Task<string> SetUpAsync(Tab tab)
    {
        await tab.FollowAsync("Clusters");
        await tab.DoAsync("Create cluster");
        var cluster = await tab.TextAsync("h1");
        await tab.DoAsync("Create the first HSM");
        await tab.Page.Locator("main[data-watch=''] a:text('Download CSR')").WaitForAsync();
        _files.Write($"{cluster}_ClusterCsr.csr", await tab.DownloadAsync("Download CSR"));
        await tab.CheckAsync("cluster-setup");
        const string Authority =
            "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 3652 -subj /CN=Example -keyout customerCA.key -out customerCA.crt";
        Programs.Run("sh", ["-c", $"{Authority} && {await tab.TextAsync("section pre")}"], folder: _files.Folder).MustSucceed();
        await tab.FillAsync(
            ("Signed cluster", File.ReadAllText(_files["cluster.crt"])),
            ("Certificate of your CA", File.ReadAllText(_files["customerCA.crt"]))
        );
        await tab.SubmitAsync("Upload and initialize");
        await tab.FillAsync(NewPassword);
        await tab.SubmitAsync("Activate");
        Assert.Equal("Active", await tab.TextAsync(".title .badge"));
        return cluster;
    }

    private async Task ManageKeysAsync(string cluster)
    {
        await using var tab = await console.LogInAsync("operator");
        await RegisterAsync(cluster, "app", Role.CryptoUser);
        await tab.GoAsync($"cluster?id={cluster}&tab=keys");
        await tab.FillAsync(("User", "app"), ("Role", "crypto-user"), ("Password", Password), ("I have a second factor", "yes"));
        await tab.SubmitAsync("Log in to the cluster");
        var token = _files.Write("login.token", await tab.DownloadAsync("Download login.token"));
        Sign(token, "app", "app");
        await tab.FillAsync(("Signed token file", File.ReadAllText(token)), ("Password", Password));
        await tab.SubmitAsync("Finish the login");

        await tab.DoAsync("Create key", null, ("Label", "<b>backups</b>"), ("Type", "AES-256"));
        await tab.DoAsync("Create key", null, ("Label", "web server"), ("Type", "P-256"));
        await tab.DoAsync("Share", "<b>backups</b>", ("Crypto user", "kmsuser"));
        Assert.Contains("shared with kmsuser", await tab.TextAsync("tr:has-text('AES-256')"), StringComparison.Ordinal);
        await tab.CheckAsync("cluster-keys");
        await tab.DoAsync("Stop sharing");
        Assert.DoesNotContain("shared with", await tab.TextAsync("table"), StringComparison.Ordinal);
        await tab.PressAsync("Delete", "<b>backups</b>");
        await tab.FillAsync(("Type delete", "no"));
        await tab.PressAsync("Delete");
        await tab.SeeAsync("Nothing was changed");
        await tab.FillAsync(("Type delete", "delete"));
        await tab.SubmitAsync("Delete");
        Assert.Equal(2, await tab.Page.Locator("tbody tr").CountAsync());
        await tab.FillAsync(("Label", "backups"));
        await tab.SubmitAsync("Search");
        await tab.SeeAsync("No keys were found");
    }

    private async Task CheckRulesAsync(Tab tab, string cluster)
    {
        var rules = Path.Combine(console.Deployment.Dir, "key-rules.json");
        File.WriteAllText(rules, $$"""{ "clusters": { "{{cluster}}": { "rotate_within_days": 1, "non_extractable": true, "second_approver": true } } }""");
        await tab.FollowAsync("Key rules");
        File.Delete(rules);
        var findings = await tab.TextAsync("table");
        Assert.Matches(@"needs only one admin[\s\S]*web server[\s\S]*Second approver\s+Violated\s+its owner can manage it", findings);
        Assert.DoesNotMatch("Rotation|Only in the HSMs", findings);
    }

    // The KMS uses its key in the cluster, at one of the two HSMs.
    private async Task SeeLastUseAsync(Tab tab, string cluster)
    {
        var key = tab.Page.Url.Split("id=")[1].Split('&')[0];
        await console.KmsAsync("operator", "Encrypt", new() { ["KeyId"] = key, ["Plaintext"] = "aGk=" });
        await tab.GoAsync($"cluster?id={cluster}&tab=keys");

        // The page gives each HSM only 3 s to answer.
        for (var attempt = 0; attempt < 10 && (await tab.TextAsync()).Contains("did not answer", StringComparison.Ordinal); attempt++)
        {
            await tab.Page.ReloadAsync();
        }

        Assert.True(await tab.Page.Locator("tr:has-text('kmsuser') time").CountAsync() == 1, await tab.TextAsync());
        Assert.Contains("Not since the HSMs started", await tab.TextAsync("tr:has-text('web server')"), StringComparison.Ordinal);
        Assert.DoesNotContain("did not answer", await tab.TextAsync("table"), StringComparison.Ordinal);
    }

    private async Task ConnectKeyStoreAsync(Tab tab)
    {
        await tab.FollowAsync("Key stores");
        await tab.DoAsync(
            "Create in a cluster",
            null,
            ("Name", "own"),
            ("Certificate", File.ReadAllText(_files["customerCA.crt"])),
            ("Password", "a wrong one")
        );
        await tab.SubmitAsync("Connect");
        await tab.SeeAsync("Let an admin of the cluster set a new password for kmsuser");
        await tab.CheckAsync("key-stores");
        await tab.DoAsync("Disconnect");
        await tab.DoAsync("Change", null, ("Password", Password));
        await tab.SubmitAsync("Connect");
        await tab.Page.Locator(".badge.good:text-is('Connected')").WaitForAsync();
        await tab.FollowAsync("KMS keys");
        await tab.FollowAsync("Create key");
        await tab.FillAsync(("Key store", "own"));
        await tab.SubmitAsync("Create key");
        await tab.SeeAsync("AWS_CLOUDHSM");
    }

    private async Task ApproveAsync(Tab tab, string cluster)
    {
        await RegisterAsync(cluster, "admin");
        await RegisterAsync(cluster, "second");
        await tab.GoAsync($"cluster?id={cluster}&tab=users");
        await tab.DoAsync("Change quorum", null, ("For", "Quorum"), ("Approvals", "2"));
        await using var second = await console.LogInAsync("operator");
        await LogInAsync(second, cluster, "approvals", "second", "admin");
        await tab.DoAsync("Change quorum", null, ("For", "User"), ("Approvals", "2"));
        await SignAsync(tab, "admin");
        await second.Page.ReloadAsync();
        await SignAsync(second, "second");
        await tab.FollowAsync("Users");
        await tab.DoAsync("Create user", null, [("Name", "carol"), .. NewPassword]);
        await SignAsync(tab, "admin");
        await tab.SeeAsync("1 of 2");

        await second.FollowAsync("Overview");
        await second.SeeAsync($"A change in {cluster} waits for approval");
        await second.GoAsync($"cluster?id={cluster}&tab=users");
        Assert.DoesNotContain("carol", await second.TextAsync("table"), StringComparison.Ordinal);
        await second.FollowAsync("Approvals");
        await second.CheckAsync("approvals");

        // Only the HSM can detect that this signature was made with another admin's key.
        await SignAsync(second, "second", key: "admin");
        await second.SeeAsync("The HSM refused the approvals");
        await SignAsync(tab, "admin");
        await SignAsync(second, "second");
        await second.SeeAsync("Approved and done: create the crypto-user carol");
        await second.FollowAsync("Users");
        Assert.Contains("carol", await second.TextAsync("table"), StringComparison.Ordinal);
    }

    private async Task ApproveRequestAsync(Tab tab, string cluster)
    {
        const string Operations = "withdraw the KMS server <b>gone</b>, and replace the KMS's metadata key";
        var (requests, cancel) = (new PendingRequests(console.Layout, new ClusterControl(console.Layout).Find(cluster)), TestContext.Current.CancellationToken);
        var number = (await requests.OpenAsync(Operations, "", QuorumService.Cluster, cancel)).Number;
        await tab.GoAsync($"cluster?id={cluster}&tab=approvals");
        await tab.SeeAsync(Operations);
        var file = await tab.DownloadAsync("Download request.token");

        await UploadAsync(file.Replace("gone", "other", StringComparison.Ordinal), "admin", "belongs to another request");
        await UploadAsync(file, "second", "a signature was not made by its signer");
        Assert.Equal(1ul, (await requests.FindAsync(Operations, cancel))!.Value.Missing);
        await UploadAsync(file, "admin", $"Request {number} is approved");
        Assert.Equal(0ul, (await requests.FindAsync(Operations, cancel))!.Value.Missing);

        async Task UploadAsync(string text, string key, string expected)
        {
            var token = _files.Write("request.token", text);
            Assert.Contains("approves the request with the code", Sign(token, "admin", key), StringComparison.Ordinal);
            await tab.FillAsync(("Signed token file", File.ReadAllText(token)));
            await tab.PressAsync("Approve");
            await tab.SeeAsync(expected);
        }
    }

    // All changes of users and of the quorum need two approvals now. Each requester is then deleted, or loses the permission.
    private async Task WithdrawAsync(string cluster)
    {
        const string Login = $"role=admin&password={Password}&user=";
        using var approver = await HttpPerson.LogInAsync(console, "operator");
        await approver.PostAsync($"cluster/login?id={cluster}", Login + "second");
        string[] outcomes =
        [
            "ActivateCluster OK",
            "GetLoginChallenge OK",
            "ShareClusterKey OK",
            "DeleteClusterKey InvalidInput",
            "RequestApproval OK",
            "ApproveClusterChange Refused",
            "ApproveClusterChange OK",
        ];
        Assert.Empty(outcomes.Except((await approver.EventsAsync("operator")).Select(HttpPerson.OutcomeOf)));

        var (clusters, cancel) = (new ClusterControl(console.Layout), TestContext.Current.CancellationToken);
        await using var admin = await clusters.ConnectAsync(clusters.Find(cluster), cancel);
        await admin.LoginAsync(UserType.So, "second", Encoding.UTF8.GetBytes(Password), cancel);
        foreach (var (index, route) in Serving.Routes.All.Where(route => route.Access.Quorum is QuorumService.User or QuorumService.Quorum).Index())
        {
            var (name, user) = ($"leaver{index}", route.Operation == "create" ? "dave" : "carol");
            console.AddUserIn(Account, name, "cloudhsm:DescribeClusters", "cloudhsm:ClusterLogin");
            using var leaver = await HttpPerson.LogInAsync(console, name);
            await leaver.PostAsync($"cluster/login?id={cluster}", Login + "admin");
            await admin.DeleteQuorumTokensAsync(all: true, cancel); // a user can have only one token for each service
            var form = $"user={user}&confirmation={user}&role=crypto-user&password={Password}&repeat={Password}&service=Cluster&value=2";
            Assert.Contains("tab=approvals", (await leaver.PostAsync($"{route.Path}?id={cluster}&do={route.Operation}", form)).Next, StringComparison.Ordinal);

            var token = Regex
                .Match(await approver.GetAsync($"cluster?id={cluster}&tab=approvals"), "cluster/token[^\"]*")
                .Value.Replace("&amp;", "&", StringComparison.Ordinal);
            Assert.Contains("approval_data", await approver.GetAsync(token), StringComparison.Ordinal);
            console.Change(all => index % 2 == 0 ? all.WithoutUser(all.FindUser(Account, name)) : all.WithPolicies(all.FindUser(Account, name), []));
            Assert.Contains("no longer waits", await approver.GetAsync(token), StringComparison.Ordinal);
            await approver.GetUntilAsync($"cluster?id={cluster}&tab=approvals", page => page.Contains("Nothing waits", StringComparison.Ordinal));
        }
    }

    private async Task SignAsync(Tab tab, string user, string? key = null)
    {
        var token = _files.Write("approval.token", await tab.DownloadAsync("Download approval.token"));
        Assert.Contains("approves one operation", Sign(token, user, key ?? user), StringComparison.Ordinal);
        await tab.FillAsync(("Signed token file", File.ReadAllText(token)));
        await tab.SubmitAsync("Approve");
    }

    private string Sign(string token, string user, string key) =>
        Programs.Run(Path.Combine(Programs.Repository, "strongroom"), ["approve", token, "--as", user, "--key", _files[key], "--yes"]).MustSucceed().Output;

    // Registers an admin's key for approvals, or a crypto user's second factor.
    private async Task RegisterAsync(string cluster, string user, Role role = Role.Admin)
    {
        var (clusters, cancel, password) = (new ClusterControl(console.Layout), TestContext.Current.CancellationToken, Encoding.UTF8.GetBytes(Password));
        using var pair = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var key = ApprovalKey.FromPkcs8(pair.ExportPkcs8PrivateKey());
        File.SetUnixFileMode(_files.Write(user, pair.ExportPkcs8PrivateKeyPem()), UnixFileMode.UserRead);
        await using var client = await clusters.ConnectAsync(clusters.Find(cluster), cancel);
        await client.LoginAsync(role == Role.Admin ? UserType.So : UserType.User, user, password, cancel);
        if (role == Role.Admin)
        {
            var challenge = await client.BeginQuorumRegistrationAsync(cancel);
            await client.RegisterQuorumKeyAsync(key.PublicKey, challenge, key.Sign(SHA256.HashData(challenge.Span)), cancel);
        }
        else
        {
            var challenge = await client.BeginMfaRegistrationAsync(user, role, cancel);
            await client.ChangeMfaAsync(
                new ChangeMfaRequest(user, (ulong)role, false, key.PublicKey, challenge, key.Sign(challenge.ToArray()), password),
                cancel
            );
        }
    }
}
