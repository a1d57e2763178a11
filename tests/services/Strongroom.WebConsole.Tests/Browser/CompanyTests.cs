using System.Buffers.Text;
using System.Diagnostics;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Serving;

namespace Strongroom.WebConsole.Tests.Browser;

/// <summary>The console as a company runs it: behind nginx with TLS, under a sub-path, and with an identity provider.</summary>
[Collection<InBrowser>]
public sealed class CompanyTests(ServedConsole console) : IDisposable
{
    private const string Browser = "192.0.2.7";

    private readonly Scratch _files = new();

    // The provider's state: the last request for a login, and the groups of the person who logs in.
    private Dictionary<string, string> _asked = [];
    private string _group = "sales";

    [Fact]
    public async Task Member_of_a_group_gets_its_role_behind_a_proxy_under_a_sub_path()
    {
        var (before, port) = (console.Settings, Ports.Free());
        AddRole();
        await using var provider = LazyWebServer.Start(new IPEndPoint(IPAddress.Loopback, 0), null, ProvideAsync, NullLoggerFactory.Instance);
        using var nginx = StartProxy(port, before.Listen);
        try
        {
            console.Deployment.Strongroom("console", "enable", "--public-url", "http://example.com/").MustFail("must be an https URL");
            console
                .Deployment.Strongroom("console", "enable", "--public-url", $"https://localhost:{port}/hsm", "--proxy", "127.0.0.1", "--idle-minutes", "7")
                .MustSucceed();
            console
                .Deployment.Strongroom(
                    "console",
                    "oidc",
                    "--issuer",
                    $"http://{provider.EndPoint}",
                    "--client-id",
                    "console",
                    "--client-secret-file",
                    _files.Write("secret", "s3cret\n"),
                    "--role",
                    "cn=security=auditor"
                )
                .MustSucceed();
            await using var tab = await console.OpenAsync();
            await tab.GoAsync("login/finish?code=the-code&state=x");
            await tab.SeeAsync("did not begin in this browser");
            await tab.GoAsync("login");
            await tab.Page.GetByText("Log in with your company account").ClickAsync();
            await tab.SeeAsync("None of your groups has a role here");

            _group = "cn=security";
            await tab.GoAsync("login?next=https://localhost:1/");
            await tab.Page.GetByText("Log in with your company account").ClickAsync();
            await tab.SeeAsync("auditor/erin@example.com");
            Assert.Equal($"https://localhost:{port}/hsm/", tab.Page.Url);
            Assert.Equal("420", await tab.Page.Locator("body").GetAttributeAsync("data-idle"));
            Assert.Equal("/hsm/", Assert.Single(await tab.Page.Context.CookiesAsync()).Path);

            // The role's policy allows this only from the browser's address and with TLS.
            await tab.FollowAsync("KMS keys");
            await tab.SeeAsync("Last used");
            await tab.FollowAsync("Create key");
            await tab.PressAsync("Create key");
            await tab.SeeAsync("assumed-role/auditor/erin@example.com is not authorized to perform: kms:CreateKey");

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

    public void Dispose() => _files.Dispose();

    private void AddRole()
    {
        var account = console.Account;
        var trust = $$"""{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":{"AWS":"{{account}}"},"Action":"sts:AssumeRole"}]}""";
        var policy = $$"""
            {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"kms:List*","Resource":"*",
            "Condition":{"IpAddress":{"aws:SourceIp":"{{Browser}}/32"},"Bool":{"aws:SecureTransport":"true"} } }]}
            """;
        console.Change(record => record.WithRole(account, "auditor", trust, 3600, DateTimeOffset.UtcNow));
        console.Change(record => record.WithPolicies(record.FindRole(account, "auditor"), [new UserPolicy("list", policy)]));
    }

    private Process StartProxy(int port, string upstream)
    {
        string[] request =
        [
            "req",
            "-x509",
            "-newkey",
            "ec",
            "-pkeyopt",
            "ec_paramgen_curve:P-256",
            "-noenc",
            "-subj",
            "/CN=localhost",
            "-keyout",
            "tls.key",
            "-out",
            "tls.crt",
        ];
        Programs.Run("openssl", request, folder: _files.Folder).MustSucceed();
        var configuration = $$"""
            daemon off; master_process off; pid nginx.pid; events { }
            http {
                access_log off; client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
                server {
                    listen 127.0.0.1:{{port}} ssl; ssl_certificate tls.crt; ssl_certificate_key tls.key;
                    location /hsm/ { proxy_pass http://{{upstream}}/; proxy_bind 127.0.0.1; proxy_set_header X-Forwarded-For "198.51.100.1, {{Browser}}"; }
                }
            }
            """;
        var nginx = Process.Start("/usr/sbin/nginx", ["-p", _files.Folder, "-e", _files["error.log"], "-c", _files.Write("nginx.conf", configuration)]);
        Waiting.Until(() => File.Exists(_files["nginx.pid"]), "nginx listens");
        return nginx;
    }

    // An identity provider that checks what a real one checks: the client's secret, the redirect URI and the PKCE verifier.
    private async Task ProvideAsync(HttpContext http)
    {
        var issuer = $"http://{http.Request.Host}";
        if (http.Request.Path == "/authorize")
        {
            _asked = http.Request.Query.ToDictionary(one => one.Key, one => one.Value.ToString());
            http.Response.ContentType = "text/html";
            await http.Response.WriteAsync($"""<meta http-equiv="refresh" content="0; url={_asked["redirect_uri"]}?code=the-code&state={_asked["state"]}">""");
            return;
        }

        var answer = new JsonObject
        {
            ["issuer"] = issuer,
            ["authorization_endpoint"] = issuer + "/authorize",
            ["token_endpoint"] = issuer + "/token",
        };
        if (http.Request.Path == "/token")
        {
            var form = await http.Request.ReadFormAsync();
            var isRight =
                http.Request.Headers.Authorization == "Basic " + Convert.ToBase64String("console:s3cret"u8)
                && form["code"] == "the-code"
                && form["redirect_uri"] == _asked["redirect_uri"]
                && Base64Url.EncodeToString(System.Security.Cryptography.SHA256.HashData(Encoding.ASCII.GetBytes(form["code_verifier"]!)))
                    == _asked["code_challenge"];
            var claims = $$"""
                {"iss":"{{issuer}}","aud":"console","sub":"17","email":"erin@example.com","email_verified":true,"nonce":"{{_asked["nonce"]}}",
                "exp":{{DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeSeconds()}},"groups":["staff","{{_group}}"]}
                """;
            answer = new JsonObject { ["id_token"] = isRight ? $"e30.{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(claims))}.c2ln" : null };
        }

        await http.Response.WriteAsync(answer.ToJsonString());
    }
}
