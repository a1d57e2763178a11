using System.Security.Cryptography;
using System.Text;
using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Wire;

namespace Strongroom.WebConsole.Tests.Browser;

/// <summary>Two key administrators, who are also admins of the cluster, request and approve changes.</summary>
[Collection<InBrowser>]
public sealed class ApprovalTaskTests(ServedConsole console) : IDisposable
{
    private const string Password = "a-password-1";

    private readonly Scratch _files = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Key_administrators_correct_and_approve_a_request()
    {
        await using var admin = await ConnectAsync("admin", File.ReadAllText(Path.Combine(console.Layout.Customer, "admin.password")).Trim());
        using ApprovalKey first = await AddAdminAsync(admin, "rita"),
            second = await AddAdminAsync(admin, "sven");
        await SetQuorumAsync(QuorumService.Quorum, 2);
        await SetQuorumAsync(QuorumService.User, 2);
        try
        {
            await using var rita = await LogInAsync("rita");
            await RefuseAsync(rita, "reports", "short", "The password must have 8 to 32 bytes");
            await RefuseAsync(rita, "crypto_user", Password, "The crypto-user crypto_user already exists");
            await rita.PressAsync("Change quorum");
            await rita.FillAsync(("For", "Cluster"), ("Approvals", "8"));
            await rita.PressAsync("Change quorum");
            await rita.SeeAsync("Only admins who have registered a key can approve");
            await rita.FillAsync(("Approvals", "2"));
            await rita.SubmitAsync("Change quorum");
            await RequestAsync(rita, "reprots");
            await rita.SubmitAsync("Withdraw", "reprots");
            await rita.SeeAsync("The change was withdrawn");
            Assert.Equal((ulong)QuorumService.Quorum, Assert.Single(await admin.ListQuorumTokensAsync(Cancel)).Service);
            await rita.SubmitAsync("Withdraw", "2 approvals for changes of the cluster");
            await rita.SeeAsync("Nothing waits for approval");
            Assert.Empty(await admin.ListQuorumTokensAsync(Cancel));

            await RequestAsync(rita, "reports");
            await ApproveAsync(rita, "rita");
            await using var sven = await LogInAsync("sven");
            await sven.FollowAsync("Overview");
            await sven.FollowAsync("See the change");
            await ApproveAsync(sven, "sven");
            await sven.SeeAsync("Approved and done: create the crypto-user reports");
            Assert.Contains(await admin.ListUsersAsync(Cancel), user => user.Name == "reports");

            // Another admin is faster. The HSM's refusal must not block the next request.
            await RequestAsync(rita, "twice");
            await GetApprovalsAsync(QuorumService.User);
            await admin.CreateUserAsync("twice", Role.CryptoUser, Encoding.UTF8.GetBytes(Password), Cancel);
            await ApproveAsync(rita, "rita");
            await sven.FollowAsync("Approvals");
            await ApproveAsync(sven, "sven");
            await sven.SeeAsync("The change was approved, but the HSM refused");
            Assert.Empty(await admin.ListQuorumTokensAsync(Cancel));
        }
        finally
        {
            await SetQuorumAsync(QuorumService.User, 1);
            await SetQuorumAsync(QuorumService.Quorum, 1);
        }

        async Task SetQuorumAsync(QuorumService service, ulong value)
        {
            if ((await admin.GetQuorumSettingsAsync(Cancel)).Quorum > 1)
            {
                await GetApprovalsAsync(QuorumService.Quorum);
            }

            await admin.SetQuorumValueAsync(service, value, Cancel);
        }

        async Task GetApprovalsAsync(QuorumService service)
        {
            var token = await admin.GenerateQuorumTokenAsync(service, null, Cancel);
            var hash = SHA256.HashData(token.Span);
            WireApproval[] approvals = [new("rita", (ulong)Role.Admin, first.Sign(hash)), new("sven", (ulong)Role.Admin, second.Sign(hash))];
            await admin.ApproveQuorumTokenAsync(token, approvals, Cancel);
        }
    }

    public void Dispose() => _files.Dispose();

    private static async Task RequestAsync(Tab tab, string user)
    {
        await tab.FollowAsync("Users");
        await tab.DoAsync("Create user", null, ("Name", user), ("New password", Password), ("Repeat", Password));
    }

    private static async Task RefuseAsync(Tab tab, string user, string password, string cause)
    {
        await tab.PressAsync("Create user");
        await tab.FillAsync(("Name", user), ("New password", password), ("Repeat", password));
        await tab.PressAsync("Create user");
        await tab.SeeAsync(cause);
        await tab.PressAsync("Cancel");
    }

    private async Task<Tab> LogInAsync(string name)
    {
        var tab = await console.LogInAsync(console.AddPerson(name, "key-administrator"));
        await tab.GoAsync($"cluster?id={console.Cluster}&tab=users");
        await tab.FillAsync(("User", name), ("Role", "admin"), ("Password", Password));
        await tab.SubmitAsync("Log in to the cluster");
        return tab;
    }

    private async Task ApproveAsync(Tab tab, string name)
    {
        var token = _files.Write("approval.token", await tab.DownloadAsync("Download approval.token"));
        Programs.Run(Path.Combine(Programs.Repository, "strongroom"), ["approve", token, "--as", name, "--key", _files[name], "--yes"]).MustSucceed();
        await tab.FillAsync(("Signed token file", File.ReadAllText(token)));
        await tab.SubmitAsync("Approve");
    }

    private async Task<HsmClient> ConnectAsync(string name, string password)
    {
        var clusters = new ClusterControl(console.Layout);
        var client = await clusters.ConnectAsync(clusters.Find(console.Cluster), Cancel);
        await client.LoginAsync(UserType.So, name, Encoding.UTF8.GetBytes(password), Cancel);
        return client;
    }

    private async Task<ApprovalKey> AddAdminAsync(HsmClient admin, string name)
    {
        await admin.CreateUserAsync(name, Role.Admin, Encoding.UTF8.GetBytes(Password), Cancel);
        using var pair = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var key = ApprovalKey.FromPkcs8(pair.ExportPkcs8PrivateKey());
        File.SetUnixFileMode(_files.Write(name, pair.ExportPkcs8PrivateKeyPem()), UnixFileMode.UserRead);
        await using var client = await ConnectAsync(name, Password);
        var challenge = await client.BeginQuorumRegistrationAsync(Cancel);
        await client.RegisterQuorumKeyAsync(key.PublicKey, challenge, key.Sign(SHA256.HashData(challenge.Span)), Cancel);
        return key;
    }
}
