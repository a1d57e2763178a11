using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Strongroom.AdminCli.Servers;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Servers;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Files;

namespace Strongroom.AdminCli.Tests.Iam;

/// <summary>The commands in a second account, whose lists no other test changes.</summary>
[Collection(typeof(AloneInProcess))]
public sealed class IamCommandTests : IDisposable
{
    private const string Account = "444455556666";
    private const string InAccount = $"--account {Account}";
    private const string Listing = """{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"kms:ListKeys","Resource":"*"}]}""";
    private const string Trust =
        """{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"sts:AssumeRole","Principal":{"AWS":"arn:aws:iam::444455556666:root"}}]}""";

    // The key is that of RFC 7517, A.1.
    private const string Keys = """
        {"keys": [{"kty": "EC", "crv": "P-256", "kid": "1",
                   "x": "MKBCTNIcKUSDii11ySs3526iDZ8AiTo7Tu6KPAqv7D4",
                   "y": "4Etl6SRW2YiLUrN5vfvVHuhp7x8PxltmWWlbbM4IFyM"}]}
        """;

    private readonly TemporaryDirectory _folder = new();
    private readonly EndpointFiles _files;

    public IamCommandTests()
    {
        var layout = new Layout(_folder.Path);
        new EndpointSetup(layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        _files = new(layout);
        File.WriteAllText(_folder["listing"], Listing);
        File.WriteAllText(_folder["trust"], Trust);
    }

    private IdentityRecord Stored => new EndpointFiles(new Layout(_folder.Path)).Identities.Read().Record;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Users_keys_and_policies_are_listed_with_all_their_values()
    {
        Assert.Equal(Account, await RunAsync($"account create {Account}"));
        await RunAsync($"user create app {InAccount}");
        var exported = await RunAsync($"access-key create --user app {InAccount}");
        var user = Stored.FindUser(Account, "app");
        var key = Assert.Single(user.Keys);
        var unused = $"{key.Id} app {Account} {key.Created.UtcDateTime:yyyy-MM-dd} active";
        Assert.Equal($"export AWS_ACCESS_KEY_ID={key.Id}\nexport AWS_SECRET_ACCESS_KEY={key.Secret}", exported);
        Assert.Contains($"{unused} never", await RunAsync("access-key list"), StringComparison.Ordinal);

        var clock = new TestClock();
        using (var uses = new AccessKeyUses(_files.Records.Folder, clock))
        {
            uses.RecordUse(key.Id, "kms", "xx-west-1");
        }

        Assert.Contains($"{unused} {clock.GetUtcNow().UtcDateTime:yyyy-MM-dd}, kms", await RunAsync("access-key list"), StringComparison.Ordinal);
        var listedKey = await FindAsync("access-key");
        Assert.Equal("kms xx-west-1", $"{listedKey["last_service"]} {listedKey["last_region"]}");
        Assert.Equal((key.Created, clock.GetUtcNow()), ((DateTimeOffset)listedKey["created"]!, (DateTimeOffset)listedKey["last_used"]!));
        var listedUser = await FindAsync("user");
        Assert.Equal((user.Id, user.Created), ((string)listedUser["user_id"]!, (DateTimeOffset)listedUser["created"]!));

        await RunAsync($"policy create own --user app --policy-file listing {InAccount}");
        var policy = await FindAsync("policy");
        Assert.Equal($"app own {Listing}", $"{policy["user"]} {policy["name"]} {policy["document"]}");
        Assert.Contains($"\nown app {Account}", await RunAsync("policy list"), StringComparison.Ordinal);
        Assert.Equal("ok app no longer has the policy own", await RunAsync($"policy delete own --user app {InAccount}"));

        const string Managed = $"arn:aws:iam::{Account}:policy/shared";
        var input = new Dictionary<string, string> { ["PolicyName"] = "shared", ["PolicyDocument"] = Listing };
        _files.Identities.Run(new("CreatePolicy", Account, input), DateTimeOffset.UtcNow);
        input = new() { ["UserName"] = "app", ["PolicyArn"] = Managed };
        _files.Identities.Run(new("AttachUserPolicy", Account, input), DateTimeOffset.UtcNow);
        Assert.Single(Stored.PoliciesOf(Stored.FindUser(Account, "app")));
        var withArn = $"iam policy create {Managed} --user app --policy-file listing {InAccount}";
        Assert.Equal(1, (await Printed.RunAsync(_folder.Path, withArn)).Code);
        Assert.Single(Stored.PoliciesOf(Stored.FindUser(Account, "app")));
        await RunAsync($"policy delete {Managed} --user app {InAccount}");
        Assert.Empty(Stored.PoliciesOf(Stored.FindUser(Account, "app")));
    }

    [Fact]
    public async Task Role_is_created_in_its_account_and_the_console_finds_it_there()
    {
        await RunAsync($"account create {Account}");
        await RunAsync($"role create auditor --trust-policy-file trust {InAccount}");
        var role = Stored.FindRole(Account, "auditor");
        var listed = await FindAsync("role");
        Assert.Equal(
            $"auditor arn:aws:iam::{Account}:role/auditor {role.Id} 3600",
            $"{listed["role"]} {listed["arn"]} {listed["role_id"]} {listed["longest_session"]}"
        );

        await File.WriteAllTextAsync(_folder["ca"], SmallCa.Pem, TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(_folder["secret"], "hidden\n", TestContext.Current.CancellationToken);
        string[] needed = ["--client-id console", "--group-role staff=auditor"];
        var files = $"--ca {_folder["ca"]} --client-secret-file {_folder["secret"]}";
        var least = ReadProvider(needed);
        var most = ReadProvider([.. needed, files, "--groups-claim teams --name-claim login --scopes openid"]);

        Assert.Equal("groups|openid email|||", $"{least.GroupsClaim}|{least.Scopes}|{least.NameClaim}|{least.ClientSecret}|{least.Authorities}");
        Assert.Equal($"teams|openid|login|hidden|{SmallCa.Pem}", $"{most.GroupsClaim}|{most.Scopes}|{most.NameClaim}|{most.ClientSecret}|{most.Authorities}");
        Assert.Equal(("https://login.test", "console", new WebConsole.GroupRole("staff", role.Id)), (most.Issuer, most.ClientId, Assert.Single(most.Roles)));
        Assert.All(needed, option => Assert.Throws<RefusalException>(() => ReadProvider(needed.Except([option]))));

        // A command runs again after its approval, and a pipe can be read only once.
        RepeatedInput.EnableCache();
        ReadProvider([.. needed, files]);
        File.Delete(_folder["ca"]);
        File.Delete(_folder["secret"]);
        var again = ReadProvider([.. needed, files]);
        Assert.Equal((most.ClientSecret, most.Authorities), (again.ClientSecret, again.Authorities));
    }

    [Fact]
    public async Task Trust_policy_shows_the_id_of_a_deleted_user()
    {
        var ofUser = Trust.Replace(":root", ":user/app", StringComparison.Ordinal);
        await File.WriteAllTextAsync(_folder["trust"], ofUser, TestContext.Current.CancellationToken);
        await RunAsync($"account create {Account}");
        await RunAsync($"user create app {InAccount}");
        await RunAsync($"role create job --trust-policy-file trust {InAccount}");
        var id = Stored.FindUser(Account, "app").Id;

        await RunAsync($"user delete app {InAccount}");

        Assert.Contains(id, (string?)(await FindAsync("role"))["trust"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_change_applies_to_the_named_account()
    {
        // With stored keys, nothing connects to the issuer.
        await File.WriteAllTextAsync(_folder["keys"], Keys, TestContext.Current.CancellationToken);
        await RunAsync($"account create {Account}");
        await ChangeAsync("user create app", "group create team", "group add team --user app", "role create job --trust-policy-file trust");
        await ChangeAsync("role set job --longest-session 4000", "oidc-provider create https://ci.test --audience a --keys keys");
        await ChangeAsync("policy create g --group team --policy-file listing", "policy create r --iam-role job --policy-file listing");

        Assert.EndsWith($"\n{Account}", await RunAsync("account list"), StringComparison.Ordinal);
        Assert.Equal($"group account users policies\nteam {Account} app g", await RunAsync("group list"));
        Assert.EndsWith($"\nr role job {Account}\ng group team {Account}", await RunAsync("policy list"), StringComparison.Ordinal);
        Assert.Equal($"provider audiences keys\narn:aws:iam::{Account}:oidc-provider/ci.test a stored", await RunAsync("oidc-provider list"));
        Assert.Equal("team", (string?)(await FindAsync("group"))["group"]);
        Assert.Equal(Stored.FindRole(Account, "job").Created, (DateTimeOffset)(await FindAsync("role"))["created"]!);

        await ChangeAsync("policy delete g --group team", "policy delete r --iam-role job", "group remove team --user app");
        Assert.Equal($"group account users policies\nteam {Account}", await RunAsync("group list"));
        Assert.Equal($"role longest session policies\narn:aws:iam::{Account}:role/job 4000 s", await RunAsync("role list"));

        await ChangeAsync("group delete team", "role delete job", "oidc-provider delete https://ci.test", "user delete app");
        Assert.Empty(Stored.AllGroups());
        Assert.Empty(Stored.AllRoles());
        Assert.Empty(Stored.AllProviders());
        Assert.DoesNotContain(Stored.Users, user => user.Account == Account);

        async Task ChangeAsync(params string[] lines)
        {
            foreach (var line in lines)
            {
                await RunAsync($"{line} {InAccount}");
            }
        }
    }

    [Fact]
    public async Task Provider_changes_the_source_of_its_keys_only_with_an_option()
    {
        // The command tries to fetch the keys. This socket does not listen, so the attempt fails at once.
        using var issuer = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        issuer.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var url = $"https://{issuer.LocalEndPoint}";
        await File.WriteAllTextAsync(_folder["keys"], Keys, TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(_folder["ca"], SmallCa.Pem, TestContext.Current.CancellationToken);

        Assert.Equal("a keys", await PutAsync("--audience a --keys keys"));
        Assert.Equal("b keys", await PutAsync("--audience b"));
        Assert.Equal("a ca", await PutAsync("--audience a --ca ca"));
        Assert.Equal("b ca", await PutAsync("--audience b"));
        Assert.Equal("a", await PutAsync("--audience a --system-cas"));
        Assert.EndsWith(" a fetched", await RunAsync("oidc-provider list"), StringComparison.Ordinal);

        var pinned = new Dictionary<string, string>
        {
            ["Url"] = url,
            ["ClientIDList"] = """["a"]""",
            ["ThumbprintList"] = $"[\"{new string('a', 40)}\"]",
        };
        _files.Identities.Run(new("PutOpenIDConnectProvider", Stored.Accounts[0], pinned), DateTimeOffset.UtcNow);
        Assert.Equal("b thumbprint", await PutAsync("--audience b"));
        Assert.Equal("a keys thumbprint", await PutAsync("--audience a --keys keys"));
        Assert.Equal("b", await PutAsync("--audience b --system-cas"));

        // Returns the stored audience, and the kinds of trust that are stored with it.
        async Task<string> PutAsync(string options)
        {
            var printed = await RunAsync($"oidc-provider create {url} {options}");
            var provider = Assert.Single(Stored.AllProviders());
            Assert.Equal(provider.Keys is null, printed.Contains("keys can't be fetched", StringComparison.Ordinal));
            var keys = provider.Keys is null ? "" : " keys";
            var authority = provider.Authorities is null ? "" : " ca";
            var thumbprint = provider.Thumbprints is [] ? "" : " thumbprint";
            return Assert.Single(provider.Audiences) + keys + authority + thumbprint;
        }
    }

    [Fact]
    public async Task Each_statement_that_protects_nothing_gets_a_warning()
    {
        const string Denials = """
            {"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Action": "kms:*", "Resource": "arn:aws:kms:*:*:alias/a"},
                                                    {"Effect": "Deny", "Action": "kms:*", "Resource": "arn:aws:kms:*:*:alias/b"}]}
            """;
        await File.WriteAllTextAsync(_folder["denials"], Denials, TestContext.Current.CancellationToken);
        await RunAsync("user create app");

        var printed = await RunAsync("policy create denials --user app --policy-file denials");

        Assert.Contains("2> The policy's statement 1 protects only the alias", printed, StringComparison.Ordinal);
        Assert.Contains("2> The policy's statement 2 protects only the alias", printed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Api_is_always_on_in_development_mode()
    {
        const string Cluster = "cluster-devonlyaaaaaaaaa";
        DeploymentFile.Change(new Layout(_folder.Path), deployment =>
            deployment with
            {
                Clusters = [new(Cluster, "NON_FIPS", DateTimeOffset.UnixEpoch)],
                Hsms = [new("hsm-aaaaaaaaaaa", Cluster, "127.0.0.2", "file", "a")],
            }
        );

        Assert.StartsWith("The IAM API is on.", await RunAsync("show"), StringComparison.Ordinal);
        Assert.True((bool)JsonNode.Parse((await Printed.RunAsync(_folder.Path, "iam show --json")).Results)!["enabled"]!);
        Assert.Contains("the IAM API is always on.", (await Printed.RunAsync(_folder.Path, "iam disable")).Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Revoke_replaces_the_key_of_all_sessions()
    {
        var before = Assert.Single(_files.Records.ReadNewest().All(SessionKey.Kind));

        Assert.Equal("ok all sessions have ended", await RunAsync("session revoke"));

        Assert.NotEqual(before.Key, Assert.Single(_files.Records.ReadNewest().All(SessionKey.Kind)).Key);
    }

    [Theory]
    [InlineData(0, "ok all sessions of this machine's endpoint have ended\n2> Until all KMS servers are upgraded")]
    [InlineData(1, "ok all sessions have ended")]
    public async Task Revoke_warns_until_the_machines_share_their_records(long revision, string expected)
    {
        _files.Records.Update(local => local with { Home = RecordHome.SharedKms, Revision = revision });
        var path = new Layout(_folder.Path).RecordsSocket;
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        using var stop = new CancellationTokenSource();
        using var socket = new UnixSocketServer(path, backlog: 16);
        var serving = socket.ServeAsync(AnswerAsync, 16, _ => { }, stop.Token);

        var printed = await Printed.RunAsync(_folder.Path, "iam session revoke");
        await stop.CancelAsync();
        await serving;

        Assert.StartsWith(expected, printed.Text, StringComparison.Ordinal);

        static Task AnswerAsync(Socket connection, CancellationToken cancel) => RecordSocket.AnswerAsync(new AcceptingKeeper(), _ => [], connection, cancel);
    }

    [Fact]
    public async Task List_is_refused_when_the_changes_of_other_machines_are_unknown()
    {
        _files.Records.Update(local => local with { Home = RecordHome.SharedKms });

        var printed = await Printed.RunAsync(_folder.Path, "iam user list");

        Assert.Equal(1, printed.Code);
        Assert.Contains("this one can't use their common records", printed.Errors, StringComparison.Ordinal);
    }

    private WebConsole.ProviderSettings ReadProvider(IEnumerable<string> options) =>
        ProviderCommand.ReadSettings(
            RealCommands.Root.Parse($"console oidc enable --issuer https://login.test --dir {_folder.Path} {InAccount} {string.Join(' ', options)}")
        );

    private async Task<JsonNode> FindAsync(string kind)
    {
        var printed = await Printed.RunAsync(_folder.Path, $"iam {kind} list --json");
        return Assert.Single(JsonNode.Parse(printed.Results)!.AsArray(), entry => (string?)entry!["account"] == Account)!;
    }

    private async Task<string> RunAsync(string line)
    {
        var printed = await Printed.RunAsync(_folder.Path, $"iam {line}");
        Assert.True(printed.Code == 0, printed.Text);
        return printed.Text;
    }

    private sealed class AcceptingKeeper : IRecordKeeper
    {
        public Task<CommitAnswer> CommitAsync(long version, RecordWrite[] writes, CancellationToken cancel) =>
            Task.FromResult(new CommitAnswer(CommitOutcome.Committed));
    }
}
