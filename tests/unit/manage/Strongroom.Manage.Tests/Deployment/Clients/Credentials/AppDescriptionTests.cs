using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Wire;
using Role = Strongroom.Wire.Role;

namespace Strongroom.Manage.Tests.Deployment.Clients.Credentials;

public sealed class AppDescriptionTests : ApplicationSite
{
    private AppDescription Description => new(Site.Layout);

    [Fact]
    public async Task Keys_are_read_page_by_page()
    {
        Site.Hsm.On((DescribeUserRequest request) => new DescribeUserReply(0, 0, 3, [new(request.After + 2, default, request.Name, 0)], request.After < 4, []));

        var details = await AppDescription.AskHsmAsync(Site.Admin, "shop", Cancel);

        Assert.Equal("shop2 shop4 shop6", string.Join(' ', details.Keys.Select(key => $"{key.Owner}{key.Key}")));
    }

    [Fact]
    public void Crypto_user_has_a_credential_for_each_password_and_key()
    {
        var login = DateTimeOffset.FromUnixTimeSeconds(100);
        var password = new Credential("password", "shop") { LastUsed = login };
        var former = new Credential("former password", "shop") { LastUsed = login, Ends = login.AddSeconds(100) };
        var user = new WireUser("shop", (ulong)Role.CryptoUser, false, false, false);

        Check(user, 0, 0, null, new Credential("password", "shop"));
        Check(user, 0, 0, login, new Credential("password", "shop") { State = "revoked" });
        Check(user with { Approves = true }, 100, 0, login.AddSeconds(-1), password, new("approval key", "shop"));
        Check(user with { MultiFactor = true }, 100, 0, login, password with { State = "revoked" }, new("second factor", "shop"));
        Check(user with { Locked = true }, 100, 200, null, password with { State = "locked" }, former with { State = "locked" });

        static void Check(WireUser given, ulong lastLogin, ulong formerEnd, DateTimeOffset? revoked, params Credential[] expected) =>
            Assert.Equal(expected, AppDescription.ListHsmCredentials(given, new(lastLogin, formerEnd, 0, [], false, []), revoked).ToArray());
    }

    [Fact]
    public async Task Other_credentials_are_all_working_ones_of_the_IAM_user()
    {
        Assert.Null(await Description.NameIamCredentialsAsync(Applications, "shop", Cancel));
        Kms.Create();
        Kms.AddUserWithEverything("shop");
        Kms.AddKey("shop", "disabled", isDisabled: true);
        Kms.AddUserWithEverything("admin");
        Kms.AddUser("web");
        var credentials = Description.ListIamCredentials(Kms.Find("shop")!, Kms.Records);
        var disabled = Assert.Single(credentials, key => key.State == "disabled");
        Assert.Equal(ScriptedKms.IdOf("disabled"), disabled.Name);
        var inRecords = $"the access key {ScriptedKms.IdOf("shop")}, the Vault token shop-token, the console password shop";

        Assert.Equal($"{inRecords}, the KMIP client shop-client", await Description.NameIamCredentialsAsync(Applications, "shop", Cancel));
        foreach (var name in new[] { "admin", "web", "nobody" })
        {
            Assert.Null(await Description.NameIamCredentialsAsync(Applications, name, Cancel));
        }

        Kms.Stop();
        Assert.Equal($"{inRecords}, and any KMIP clients", await Description.NameIamCredentialsAsync(Applications, "shop", Cancel));
        Assert.Equal("any KMIP clients", await Description.NameIamCredentialsAsync(Applications, "web", Cancel));
    }

    [Fact]
    public void Access_keys_and_certificates_show_their_ends()
    {
        Kms.Create();
        Kms.AddUserWithEverything("shop");
        Kms.Change(all => Setting.Write(all, $"replaced-key-{ScriptedKms.IdOf("shop")}", "100"));
        var user = Kms.Find("shop")!;
        var client = new Credential("KMIP client", "shop-client");
        Credential[] certificates = [client with { LastUsed = Start.AddYears(-1), Ends = Start.AddYears(1) }, client with { Ends = Start.AddYears(2) }];

        Assert.Equal(DateTimeOffset.FromUnixTimeSeconds(100), Description.ListIamCredentials(user, Kms.Records)[0].Ends);
        Assert.Equal(certificates, AppDescription.ListKmipCredentials(Kms.Clients[user.Id]).ToArray());
    }

    [Fact]
    public void Access_key_and_Vault_token_show_their_own_last_use()
    {
        Kms.Create();
        Kms.AddUserWithEverything("shop");
        var clock = new TestClock();
        var began = clock.Now;
        using (var uses = new AccessKeyUses(new EndpointFiles(Site.Layout).Folder, clock))
        {
            uses.RecordUse(ScriptedKms.IdOf("shop"), "kms", "xx-central-1");
            clock.Advance(TimeSpan.FromSeconds(10));
            uses.RecordUse(Assert.Single(Kms.Records.All(VaultToken.Kind)).UseId, "vault", "xx-central-1");
        }

        var credentials = Description.ListIamCredentials(Kms.Find("shop")!, Kms.Records);

        Assert.Equal(began, credentials[0].LastUsed);
        Assert.Equal(began.AddSeconds(10), credentials[1].LastUsed);
    }

    [Theory]
    [InlineData(0, null)]
    [InlineData(5, ": 1, 2, 3, 4, 5.")]
    [InlineData(6, ": 1, 2, 3, 4, 5 and more.")]
    public async Task Name_with_KMS_keys_is_refused_and_the_first_five_are_named(int count, string? names)
    {
        Kms.Answer = ScriptedKms.EmptyReport with { Aliases = [.. Enumerable.Range(1, count).Select(number => $"{number}")] };

        var refusal = await Record.ExceptionAsync(() => Description.RequireNoKeysAsync("shop", Cancel));

        Assert.Equal(names, refusal?.Message[refusal.Message.LastIndexOf(':')..]);
    }

    [Theory]
    [InlineData(null, "it runs 0.11.0.")]
    [InlineData("it is starting.", "it is starting.")]
    public async Task Name_is_refused_if_the_KMS_cannot_look_for_its_keys(string? failure, string cause)
    {
        Kms.Answer = ScriptedKms.EmptyReport with { Failure = failure };

        Assert.EndsWith(cause, (await Assert.ThrowsAsync<RefusalException>(() => Description.RequireNoKeysAsync("shop", Cancel))).Message);
    }

    [Fact]
    public async Task KMS_without_a_report_is_refused_with_its_cause_and_the_next_command()
    {
        Kms.Answer = ScriptedKms.EmptyReport with { Failure = "it is starting." };

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Description.AskKmsAsync(new("id"), Cancel));

        Assert.Equal("This machine's KMS does not serve: it is starting.", refusal.Message);
        Assert.Contains(" status --dir ", refusal.Remedy);
    }

    [Fact]
    public async Task Nothing_is_named_from_the_KMS_of_another_cluster()
    {
        Kms.Create();
        Kms.AddUserWithEverything("shop");
        var other = new ApplicationList(Site.Layout, Site.Cluster with { Cluster = "cluster-zzzzzzzzzzz" });

        Assert.Null(await Description.NameIamCredentialsAsync(other, "shop", Cancel));
    }
}
