using System.Diagnostics;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Processes;
using Strongroom.WebConsole.Serving;

namespace Strongroom.WebConsole.Tests.Browser;

/// <summary>The console as a company runs it: behind nginx with TLS, under a sub-path, and with an identity provider.</summary>
[Collection<InBrowser>]
public sealed class CompanyTests(ServedConsole console) : IDisposable
{
    private const string Browser = "192.0.2.7";

    private readonly Scratch _files = new();

    private readonly int _providerPort = Ports.Free();
    private Process? _provider;

    [Fact]
    public async Task Member_of_a_group_gets_its_role_behind_a_proxy_under_a_sub_path()
    {
        var (before, port) = (console.Settings, Ports.Free());
        AddRole();
        using var nginx = StartProxy(port, before.Listen);
        try
        {
            console.Deployment.Strongroom("console", "enable", "--public-url", "http://example.com/").MustFail("must be an https URL");
            console
                .Deployment.Strongroom("console", "enable", "--public-url", $"https://localhost:{port}/keys", "--proxy", "127.0.0.1", "--idle-minutes", "7")
                .MustSucceed();
            StartProvider("client_secret_basic", """{"groups":["sales"]}""");
            Connect();
            await using var tab = await console.OpenAsync();
            await tab.GoAsync("login/finish?code=the-code&state=x");
            await tab.SeeAsync("did not begin in this browser");
            await tab.GoAsync("login");
            await tab.Page.GetByText("Log in with your company account").ClickAsync();
            await tab.SeeAsync("None of your groups has a role here");

            // The provider now signs with another key.
            StartProvider("client_secret_basic", """{"email":"erin@example.com","email_verified":true,"groups":["staff","cn=security","shop"]}""");
            await tab.GoAsync("login?next=https://localhost:1/");
            await tab.Page.GetByText("Log in with your company account").ClickAsync();
            await tab.SeeAsync("auditor/erin@example.com");
            Assert.Equal($"https://localhost:{port}/keys/", tab.Page.Url);
            Assert.Equal("420", await tab.Page.Locator("body").GetAttributeAsync("data-idle"));
            Assert.Equal("/keys/", Assert.Single(await tab.Page.Context.CookiesAsync(), cookie => cookie.Domain == "localhost").Path);

            // The role's policy allows this only from the browser's address and with TLS.
            await tab.FollowAsync("KMS keys");
            await tab.SeeAsync("Keys in xx-central-1");
            await tab.GoAsync("stores");
            await tab.SeeAsync("assumed-role/auditor/erin@example.com is not authorized to perform: kms:DescribeCustomKeyStores");

            await tab.GoAsync("account");
            Assert.Equal(["Switch to shop"], await tab.Page.Locator("main form button:enabled").AllInnerTextsAsync());
            Assert.Equal("Get temporary credentials", await tab.TextAsync(".forbidden button"));
            var others = console.Identities(record => record.FindRole(console.Account, "others").Id);
            Assert.Equal(400, await tab.Page.EvaluateAsync<int>($"fetch('account/role?id={others}', {{ method: 'POST' }}).then(answer => answer.status)"));
            await tab.SubmitAsync("Switch to shop");
            await tab.SeeAsync("shop/erin@example.com");

            await tab.SubmitAsync("Log out");
            var asked = await tab.Page.RunAndWaitForRequestAsync(
                () => tab.Page.GetByText("Log in with your company account").ClickAsync(),
                request => request.Url.Contains("client_id=", StringComparison.Ordinal)
            );
            Assert.Contains("prompt=login", asked.Url, StringComparison.Ordinal);
            await tab.SeeAsync("auditor/erin@example.com");

            StartProvider("client_secret_post", """{"upn":"erin@corp","realm_access":{"roles":["cn=security"]}}""");
            Connect("--groups-claim", "realm_access.roles", "--name-claim", "upn");
            await tab.GoAsync("login");
            await tab.Page.GetByText("Log in with your company account").ClickAsync();
            await tab.SeeAsync("auditor/erin@corp");

            console.Deployment.Strongroom("console", "disable").MustSucceed();
            Assert.Empty(RunningProcesses.With("console\0run", console.Deployment.Dir));
        }
        finally
        {
            nginx.Kill(entireProcessTree: true);
            new ConsoleFiles(console.Layout).Write(before);
            console.Deployment.Strongroom("console", "enable").MustSucceed();
        }
    }

    [Fact]
    public async Task Developer_runs_a_snippet_with_temporary_credentials_and_activity_has_each_step()
    {
        var before = console.Settings;
        AddRole();
        console.Change(record => record.WithPolicies(record.FindRole(console.Account, "developer"), [ServedConsole.PolicyOf("developer")]));
        var key = (await console.KmsAsync("admin", "CreateKey", []))!["KeyMetadata"].Text("KeyId");
        await console.KmsAsync("admin", "CreateAlias", new() { ["AliasName"] = "alias/test/cards", ["TargetKeyId"] = key });
        try
        {
            StartProvider("client_secret_basic", """{"email":"devi@example.com","email_verified":true}""");
            Connect();
            await using var tab = await console.OpenAsync();
            await tab.GoAsync("login/company");
            await tab.SeeAsync("None of your groups has a role here");

            // The ID token has this claim for groups, but only UserInfo has the address.
            Connect("--groups-claim", "sub", "--group-role", "17=developer");
            await tab.GoAsync("login/company");
            await tab.SeeAsync("developer/devi@example.com");
            await tab.FollowAsync("Use a key");
            await tab.FollowAsync("Python");
            await tab.PressAsync("Get temporary credentials");
            var variables = await tab.TextAsync(".result code");
            var expires = DateTimeOffset.Parse((await tab.Page.Locator(".result time").GetAttributeAsync("datetime"))!, null);
            Assert.True(expires <= DateTimeOffset.UtcNow.AddMinutes(before.IdleMinutes));
            await tab.CheckAsync("credentials", alsoDark: true);
            _files.Write("endpoint-ca.crt", await tab.DownloadAsync("Download the CA's certificate"));
            _files.Write("sample.py", await tab.TextAsync("#code pre"));
            string[] shell = ["-i", "PATH=/usr/bin", "AWS_EC2_METADATA_DISABLED=true", $"HOME={_files.Folder}", "/bin/bash", "-c"];
            Programs.Run("env", [.. shell, $"{variables}\npython3 sample.py"], folder: _files.Folder).MustSucceed();
            await tab.SubmitAsync("Log out");
            Programs.Run("env", [.. shell, $"{variables}\npython3 sample.py"], folder: _files.Folder).MustFail("security token");

            using var admin = await HttpPerson.LogInAsync(console);
            var rows = await admin.GetAsync("activity/export?user=devi@example.com");
            var session = $"arn:aws:sts::{console.Account}:assumed-role/developer/devi@example.com";
            Assert.Contains("\"devi@example.com (company login)\",\"ConsoleLogin\",\"\",\"LoginRefused\"", rows, StringComparison.Ordinal);
            Assert.All(["ConsoleLogin", "CreateSessionCredentials", "Encrypt", "ConsoleLogout"], name =>
                Assert.Matches($"\"{session}\",\"{name}\",\"[^\"]*\",\"\"", rows)
            );
            var issued = await admin.GetAsync("activity/export?operation=CreateSessionCredentials&format=json");
            Assert.Equal([true, false, false], variables.Split('\n').Select(line => issued.Contains(line.Split('=', 2)[1][..16], StringComparison.Ordinal)));
            Assert.Contains("only after a company login", (await admin.PostAsync("account/credentials")).Next, StringComparison.Ordinal);
        }
        finally
        {
            new ConsoleFiles(console.Layout).Write(before);
            console.Deployment.Strongroom("console", "enable").MustSucceed();
        }
    }

    [Fact]
    public async Task Console_sends_its_chain_and_keeps_sessions_when_its_certificate_is_renewed()
    {
        var before = console.Settings;
        Issue("root");
        Issue("middle", "-CA", "root.crt", "-CAkey", "root.key");
        Renew();
        try
        {
            var servers = await ServersPidAsync();
            console.Deployment.Strongroom("console", "enable", "--certificate", _files["chain.pem"], "--certificate-key", _files["leaf.key"]).MustSucceed();
            Assert.Equal(servers, await ServersPidAsync()); // the KMS was not interrupted
            await using var tab = await console.LogInAsync();
            Renew();
            var served = Programs.Run("openssl", ["s_client", "-connect", before.Listen, "-CAfile", _files["root.crt"], "-verify_return_error"], input: "");
            Assert.Contains(File.ReadAllText(_files["leaf.crt"]), served.MustSucceed().Output, StringComparison.Ordinal);
            await tab.FollowAsync("KMS keys");
            Assert.Equal("KMS keys", await tab.TextAsync("h1"));
        }
        finally
        {
            new ConsoleFiles(console.Layout).Write(before);
            console.Deployment.Strongroom("console", "enable").MustSucceed();
        }

        async Task<int> ServersPidAsync()
        {
            var children = await SupervisorSocket.AskAsync(console.Layout, SupervisorVerb.Report, default);
            return children!.Single(child => child.Name == "servers").Pid;
        }

        void Renew()
        {
            Issue("leaf", "-CA", "middle.crt", "-CAkey", "middle.key");
            _files.Write("chain.pem", File.ReadAllText(_files["leaf.crt"]) + File.ReadAllText(_files["middle.crt"]));
        }
    }

    public void Dispose()
    {
        StopProvider();
        _files.Dispose();
    }

    private void Issue(string name, params string[] more) =>
        Programs
            .Run(
                "openssl",
                [.. $"req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN={name} -keyout {name}.key -out {name}.crt".Split(' '), .. more],
                folder: _files.Folder
            )
            .MustSucceed();

    private void AddRole()
    {
        var account = console.Account;
        var trust = $$"""{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":{"AWS":"{{account}}"},"Action":"sts:AssumeRole"}]}""";
        var policy = $$"""
            {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"kms:List*","Resource":"*",
            "Condition":{"IpAddress":{"aws:SourceIp":"{{Browser}}/32"},"Bool":{"aws:SecureTransport":"true"} } }]}
            """;
        console.Change(record =>
            ((string[])["auditor", "shop", "others", "developer"])
                .Except(record.AllRoles().Select(role => role.Name))
                .Aggregate(record, (all, role) => all.WithRole(account, role, trust, 3600, DateTimeOffset.UtcNow))
        );
        console.Change(record => record.WithPolicies(record.FindRole(account, "auditor"), [new UserPolicy("list", policy)]));
    }

    private Process StartProxy(int port, string upstream)
    {
        Issue("tls");
        var configuration = $$"""
            daemon off; master_process off; pid nginx.pid; events { }
            http {
                access_log off; client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
                server {
                    listen 127.0.0.1:{{port}} ssl; ssl_certificate tls.crt; ssl_certificate_key tls.key;
                    location /keys/ { proxy_pass http://{{upstream}}/; proxy_bind 127.0.0.1; proxy_set_header X-Forwarded-For "198.51.100.1, {{Browser}}"; }
                }
            }
            """;
        var nginx = Process.Start("/usr/sbin/nginx", ["-p", _files.Folder, "-e", _files["error.log"], "-c", _files.Write("nginx.conf", configuration)]);
        Waiting.Until(() => File.Exists(_files["nginx.pid"]), "nginx listens");
        return nginx;
    }

    private void Connect(params string[] more)
    {
        string[] client = ["--client-id", "console", "--client-secret-file", _files.Write("secret", "s3cret\n"), "--scopes", "openid email profile"];
        console
            .Deployment.Strongroom([
                "console",
                "oidc",
                "enable",
                "--issuer",
                $"http://127.0.0.1:{_providerPort}",
                "--group-role",
                "cn=security=auditor",
                "--group-role",
                "shop=shop",
                "--group-role",
                "others=others",
                .. client,
                .. more,
            ])
            .MustSucceed();
    }

    private void StartProvider(string authentication, string claims)
    {
        StopProvider();
        var script = Path.Combine(Programs.Repository, "artifacts", "identity-provider", "provider.mjs");
        string[] arguments = [script, $"{_providerPort}", $"{console.Settings.PublicAddress}login/callback", authentication, _files.Write("claims", claims)];
        _provider = Process.Start(new ProcessStartInfo("node", arguments) { RedirectStandardOutput = true })!;
        for (var line = ""; line != "ready"; line = _provider.StandardOutput.ReadLine())
        {
            Assert.NotNull(line);
        }
    }

    private void StopProvider()
    {
        _provider?.Kill();
        _provider?.WaitForExit();
        _provider?.Dispose();
        _provider = null;
    }
}
