using System.Text;
using Strongroom.Aws.Records;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clients.Credentials;

public sealed class AppRevocationTests : ApplicationSite
{
    private const string Plain = "approve ChangePassword shop CryptoUser; change shop CryptoUser False False";

    private readonly HashSet<string> _passwords = [];
    private bool _isApproverNeeded;

    public AppRevocationTests()
    {
        Site.Hsm.On((ListSettingsRequest _) => new ListSettingsReply([new("other", "9h"), new("revocation-within", "1s")]));
        Site.Hsm.On((ListHsmsRequest _) => new ListHsmsReply([new(Site.Hsm.Name, $"{Site.EndPoint.Address}", 2223, "a")]));
        Site.Hsm.On<ChangePasswordRequest, ChangePasswordReply>(ChangePassword);
    }

    [Fact]
    public async Task Revocation_ends_all_credentials_of_the_application_and_no_others()
    {
        Kms.Create();
        Kms.AddUserWithEverything("shop");
        Kms.AddUserWithEverything("web");
        Site.AddUser("shop");
        var others = Kms.CredentialsOf(Kms.Find("web")!);
        Site.Meanwhile = () =>
        {
            Assert.Equal(RevocationMark.Begun, Applications.FindRevocation("shop")?.Stage);
            Kms.AddKey("shop", "late");
        };

        await RevokeAsync();

        Assert.Equal(
            $"""
            deleted the access key {ScriptedKms.IdOf("shop")}, the Vault token shop-token, the console password shop; their sessions have ended
            revoked the KMIP client shop-client; its objects are kept
            ended the password and the logins of the crypto-user shop
            deleted the access key {ScriptedKms.IdOf("late")}; their sessions have ended
            """,
            Site.Printed
        );
        Assert.Equal($"found shop; {Plain}", Site.Calls);
        Assert.Equal(("", others), (Kms.CredentialsOf(Kms.Find("shop")!), Kms.CredentialsOf(Kms.Find("web")!)));
        Assert.Equal(Kms.Find("web")!.Id, Assert.Single(Kms.Clients).Key);
        Assert.True(ConsoleAccess.IsRevoked(Kms.Records, Kms.Find("shop")!.Id, Start));
        Assert.Equal(new RevocationMark(Start.AddSeconds(1), RevocationMark.Finished), Applications.FindRevocation("shop"));
        Assert.Equal(TimeSpan.FromSeconds(1), Site.Time.Passed);
    }

    [Fact]
    public async Task Password_ends_although_the_KMS_does_not_answer()
    {
        Kms.Create();
        Kms.AddUser("shop");
        Kms.Stop();
        Site.AddUser("shop");

        Assert.Equal(
            "shop is not fully revoked. Its KMIP clients may still work: This machine's KMS does not serve: its server does not answer.",
            await RefusalAsync()
        );
        Assert.Equal("shop has no access key or Vault token\nended the password and the logins of the crypto-user shop", Site.Printed);
        Assert.Equal(TimeSpan.FromSeconds(1), Site.Time.Passed);
        Assert.Equal(RevocationMark.Begun, Applications.FindRevocation("shop")?.Stage);
    }

    [Fact]
    public async Task Unknown_application_is_missing_only_when_the_HSM_has_answered()
    {
        Assert.StartsWith("There is no application shop.", await RefusalAsync());

        Site.Hsm.Refuse(Function.ListUsers, Ckr.DeviceError, "sealed");

        Assert.StartsWith("shop is not fully revoked. Its password may still work:", await RefusalAsync());
        Assert.Equal("", Site.Calls);
    }

    [Theory]
    [InlineData(true, false, "remove the approval key")]
    [InlineData(false, true, "remove the second factor")]
    public async Task Key_that_is_registered_during_the_wait_is_removed_too(bool approves, bool multiFactor, string removal)
    {
        Site.AddUser("web");
        Site.AddUser("shop");
        Site.Meanwhile = () =>
        {
            Site.Users[1] = Site.Users[1] with { Approves = approves, MultiFactor = multiFactor };
            Site.Meanwhile = null;
        };

        await RevokeAsync();

        Assert.Equal(
            $"found shop; {Plain}; approve ChangePassword shop, and {removal} CryptoUser; change shop CryptoUser {approves} {multiFactor}",
            Site.Calls
        );
        Assert.Contains("Somebody has registered a key for shop meanwhile", Site.Printed);
        Assert.Equal(2, _passwords.Count);
        Assert.All(_passwords, password => Assert.Matches("^[a-zA-Z2-9]{16}$", password));
    }

    [Fact]
    public async Task Needed_approver_keeps_its_key_but_loses_its_password()
    {
        Site.AddUser("shop", approves: true);
        _isApproverNeeded = true;

        Assert.StartsWith("shop is not fully revoked. Its approval key still works", await RefusalAsync());
        Assert.Equal($"found shop; approve ChangePassword shop, and remove the approval key CryptoUser; {Plain}", Site.Calls);
    }

    [Fact]
    public async Task Refused_change_warns_that_the_password_still_works()
    {
        Site.AddUser("shop");
        Site.Hsm.Refuse(Function.ChangePassword, Ckr.ActionProhibited, "no");

        await Assert.ThrowsAsync<HsmRefusedException>(RevokeAsync);

        Assert.Equal("found shop; approve ChangePassword shop CryptoUser", Site.Calls);
        Assert.Equal("The password of shop and its logins may still work.", Site.Printed);
    }

    [Fact]
    public async Task Each_HSM_must_confirm_only_when_the_cluster_has_a_long_delay()
    {
        Site.Hsm.Refuse(Function.ListUsers, Ckr.DeviceError, "cut off");
        await RevocationDelay.RequireAllHsmsAsync(Site.Admin, Cancel);
        Site.Hsm.On((ListSettingsRequest _) => new ListSettingsReply([new("revocation-within", "5m")]));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => RevocationDelay.RequireAllHsmsAsync(Site.Admin, Cancel));

        Assert.StartsWith($"the HSM at {Site.EndPoint.Address} does not answer", refusal.Message);
        Assert.Contains("for up to 5m", refusal.Message);
    }

    [Fact]
    public async Task Refused_change_also_warns_of_the_earlier_failures()
    {
        Kms.Create();
        Kms.AddUser("shop");
        Kms.Stop();
        Site.AddUser("shop");
        Site.Hsm.Refuse(Function.ChangePassword, Ckr.ActionProhibited, "no");

        await Assert.ThrowsAsync<HsmRefusedException>(RevokeAsync);

        Assert.Contains("\nIts KMIP clients may still work:", Site.Printed);
    }

    [Fact]
    public async Task Application_without_a_crypto_user_loses_all_keys_and_clients_without_an_admin()
    {
        Kms.Create();
        Kms.AddUserWithEverything("shop");
        Kms.AddKey("shop", "second");
        var id = Kms.Find("shop")!.Id;
        Kms.Clients[id] = [Kms.Clients[id][0], Kms.Clients[id][0] with { Name = "second" }];

        await RevokeAsync();

        Assert.Equal(("found shop", ""), (Site.Calls, Kms.KeysOf("shop")));
        Assert.EndsWith("shop-client; its objects are kept\nrevoked the KMIP client second; its objects are kept", Site.Printed);
        Assert.Equal(RevocationMark.Finished, Applications.FindRevocation("shop")?.Stage);
    }

    [Fact]
    public async Task Revocation_is_not_complete_when_the_HSMs_cannot_confirm_it()
    {
        Site.AddUser("shop");
        Site.Hsm.Refuse(Function.ListSettings, Ckr.DeviceError, "cut off");

        Assert.StartsWith("shop is not fully revoked. Its password may still work:", await RefusalAsync());
    }

    [Fact]
    public async Task Access_keys_end_although_the_HSM_is_stopped()
    {
        Kms.Create();
        Kms.AddUserWithEverything("Shop");
        Site.Hsm.Stop();

        Assert.StartsWith("shop is not fully revoked. Its password may still work:", await RefusalAsync());
        Assert.Equal(("found Shop", ""), (Site.Calls, Kms.CredentialsOf(Kms.Find("shop")!)));
        Assert.Equal(RevocationMark.Begun, Applications.FindRevocation("shop")?.Stage);
    }

    [Fact]
    public async Task Password_ends_although_the_records_are_damaged()
    {
        Kms.Create();
        Site.AddUser("shop");
        var records = Path.Combine(new EndpointFiles(Site.Layout).Folder, DeploymentRecords.FileName);
        await File.WriteAllTextAsync(records, "damaged", Cancel);

        var refusal = await RefusalAsync();

        Assert.StartsWith("shop is not fully revoked. Its access keys, Vault tokens and KMIP clients may", refusal);
        Assert.DoesNotContain("unfinished bundles", refusal);
        Assert.Equal($"found shop; {Plain}", Site.Calls);
    }

    [Fact]
    public async Task Revocation_covers_an_IAM_user_and_bundles_from_the_time_of_the_wait()
    {
        Kms.Create();
        Site.AddUser("shop");
        Site.Meanwhile = () =>
        {
            Kms.AddUserWithEverything("shop");
            Site.Time.Pass(TimeSpan.FromHours(1));
        };

        await RevokeAsync();

        Assert.Equal("", Kms.CredentialsOf(Kms.Find("shop")!));
        Assert.Empty(Kms.Clients);
        Assert.Equal(Start.AddHours(1).AddSeconds(1), Applications.FindRevocation("shop")?.PasswordEnded);
    }

    [Fact]
    public async Task Revocation_reports_each_step_once_and_ignores_an_auditor_with_the_same_name()
    {
        Kms.Create();
        Kms.AddUser("shop");
        Site.AddUser("shop", Role.Auditor, multiFactor: true);
        Site.AddUser("shop");

        await RevokeAsync();

        Assert.Equal($"found shop; {Plain}", Site.Calls);
        Assert.EndsWith("Vault token\nended the password and the logins of the crypto-user shop", Site.Printed);
    }

    [Fact]
    public async Task Revocation_writes_no_records_without_a_KMS()
    {
        Site.AddUser("shop");

        await RevokeAsync();

        Assert.False(File.Exists(Path.Combine(new EndpointFiles(Site.Layout).Folder, DeploymentRecords.FileName)));
    }

    [Fact]
    public async Task Needed_approver_loses_its_second_factor()
    {
        Site.AddUser("shop", approves: true, multiFactor: true);
        _isApproverNeeded = true;
        Site.Meanwhile = () => Site.Users[0] = Site.Users[0] with { MultiFactor = false };

        await RefusalAsync();

        Assert.EndsWith("and remove the second factor CryptoUser; change shop CryptoUser False True", Site.Calls);
    }

    [Fact]
    public async Task Approver_does_not_keep_its_key_because_of_another_failure()
    {
        Site.AddUser("shop", approves: true);
        Site.Hsm.Refuse(Function.ChangePassword, Ckr.DeviceError, "no");

        await Assert.ThrowsAsync<HsmRefusedException>(RevokeAsync);

        Assert.Equal("found shop; approve ChangePassword shop, and remove the approval key CryptoUser", Site.Calls);
    }

    [Fact]
    public async Task Each_HSM_is_asked_at_its_own_address_unless_the_cluster_has_no_such_setting()
    {
        await using var other = new ScriptedServingHsm();
        other.Hsm.Refuse(Function.ListUsers, Ckr.DeviceError, "cut off");
        WireHsmPlace[] places = [new(Site.Hsm.Name, $"{Site.EndPoint.Address}", 2223, "a"), new(other.Hsm.Name, $"{other.EndPoint.Address}", 2223, "b")];
        Site.Hsm.On((ListHsmsRequest _) => new ListHsmsReply(places));
        Site.Hsm.On((ListSettingsRequest _) => new ListSettingsReply([new("other", "9h")]));
        await RevocationDelay.RequireAllHsmsAsync(Site.Admin, Cancel);
        Site.Hsm.On((ListSettingsRequest _) => new ListSettingsReply([new("revocation-within", "5m")]));

        // A busy machine can miss the answer of the first HSM.
        var expected = $"the HSM at {other.EndPoint.Address} does not answer";
        var failure = await Waiting.ForAsync(AskAsync, error => error?.InnerException is not HsmUnreachableException);

        Assert.StartsWith(expected, Assert.IsType<RefusalException>(failure).Message);

        async Task<Exception?> AskAsync() => await Record.ExceptionAsync(() => RevocationDelay.RequireAllHsmsAsync(Site.Admin, Cancel));
    }

    private ChangePasswordReply ChangePassword(ChangePasswordRequest request)
    {
        if (_isApproverNeeded && request.WithdrawApprovals)
        {
            throw new HsmRefusedException("", Ckr.ActionProhibited, "a key needs this approver");
        }

        _passwords.Add(Encoding.UTF8.GetString(request.Password.Span));
        Site.Note($"change {request.Name} {(Role)request.Role} {request.WithdrawApprovals} {request.WithdrawMultiFactor}");
        return new();
    }

    private async Task<string> RefusalAsync() => (await Assert.ThrowsAsync<RefusalException>(RevokeAsync)).Message;

    private Task RevokeAsync()
    {
        var revocation = new AppRevocation(Site.Layout, Site.Cluster, Site.Folder, Site.Time) { OnFound = name => Site.Note($"found {name}") };
        return revocation.RunAsync("shop", () => Task.FromResult(new AppAdmin(Site.Connect(), Site.ApproveAsync)), Cancel);
    }
}
