using System.Buffers.Text;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Sts;
using Strongroom.Aws.Tests.Tls;
using Strongroom.Aws.WebIdentity;

namespace Strongroom.Aws.Tests.Iam;

public sealed class WebIdentityTests(IamWorld world) : IClassFixture<IamWorld>
{
    private const string Header = "{'alg':'ES256','kid':'1'}",
        Invalid = "InvalidIdentityToken",
        Subject = "{'StringEquals':{'localhost:sub':'pod','localhost:aud':'us','localhost:ref':'main'}}",
        Tags = "{'https://aws.amazon.com/tags':{'principal_tags':{'team':['blue']}}}";

    private static readonly ECDsa Key = ECDsa.Create(ECCurve.NamedCurves.nistP256),
        Other = ECDsa.Create(ECCurve.NamedCurves.nistP256);

    private static readonly ECPoint Point = Key.ExportParameters(false).Q;
    private static readonly string Keys =
        $$"""{"keys":[{"kty":"EC","kid":"1","crv":"P-256","x":"{{Base64Url.EncodeToString(Point.X)}}","y":"{{Base64Url.EncodeToString(Point.Y)}}"}]}""";

    [Fact]
    public async Task Wrong_tokens_are_refused()
    {
        var (assume, parts) = (AddRole("table", Trust(Subject)), Token().Split('.'));
        (string Token, string Result)[] rows =
        [
            (Token() + "\n", ""),
            (Token("{'aud':['them','us']}"), ""),
            (Token(header: "{'alg':'ES256'}"), ""),
            ("text", Invalid),
            ("a.b.c", Invalid),
            ($"{parts[0]}.{parts[1]}.", Invalid),
            ($"{parts[0]}.{Token("{'a':1}").Split('.')[1]}.{parts[2]}", Invalid),
            ($"{Encode("{'alg':'none'}")}.{parts[1]}.", Invalid),
            (Token(key: Other), Invalid),
            (Token("{'exp':9}", key: Other), Invalid),
            (Token(header: "{'alg':'HS256','kid':'1'}"), Invalid),
            (Token(header: "{'alg':'RS256','kid':'1'}"), Invalid),
            (Token(header: "{'alg':'ES256','kid':'2'}"), Invalid),
            (Token(header: "{'alg':'ES256','crit':['a']}"), Invalid),
            (Token("{'iss':'https://localhost/'}"), Invalid),
            (Token("{'aud':'them'}"), Invalid),
            (Token("{'sub':null}"), Invalid),
            (Token("{'exp':null}"), Invalid),
            (Token("{'nbf':8000000000}"), Invalid),
            (Token("{'exp':9}"), "ExpiredTokenException"),
            (Token("{'sub':'other','SUB':'pod'}"), "AccessDenied"),
            (Token("{'ref':'fork'}"), "AccessDenied"),
            (Token("{'azp':'them'}"), Invalid),
            (Token("{'azp':'us','aud':'account'}"), ""),
            (Token(Tags), "AccessDenied"),
            (Token() + "&ProviderId=a", "ValidationError"),
            (Token() + "&Tags.member.1.Key=a", "ValidationError"),
            (Token() + "&DurationSeconds=7200", "ValidationError"),
            (new('a', 20_001), "ValidationError"),
        ];
        await Assert.AllAsync(rows, async row => Assert.Equal(row.Result, (await world.CallAsync(assume + row.Token))["Code"]));
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("{'StringEquals':{'localhost:aud':'us'}}")]
    [InlineData("{'StringLike':{'localhost:sub':['pod','*']}}")]
    [InlineData("{'StringLike':{'localhost:sub':'repo:*'}}")]
    [InlineData("{'StringLike':{'localhost:sub':'repo:acme*'}}")]
    [InlineData("{'StringLike':{'localhost:sub':'project_path:acme*/shop:*'}}")]
    [InlineData("{'StringLike':{'localhost:sub':'job_project_path:acme*'}}")]
    [InlineData("{'StringLike':{'localhost:sub':'source_project_path:*'}}")]
    [InlineData("{'StringLike':{'localhost:job_workflow_ref':'acme*'}}")]
    [InlineData("{'StringNotEquals':{'localhost:sub':'pod'}}")]
    [InlineData("{'StringEqualsIfExists':{'localhost:job_workflow_ref':'a'}}")]
    public void Trust_policy_must_test_the_subject(string condition) =>
        Assert.Contains("localhost:sub", Assert.Throws<IdentityException>(() => AddRole("wide", Trust(condition))).Message, StringComparison.Ordinal);

    [Fact]
    public async Task Wildcard_can_follow_a_complete_name()
    {
        var assume = AddRole("owner", Trust("{'StringLike':{'localhost:sub':['repo:acme/*','repo:acme@*','system:serviceaccount:shop:*']}}"));
        await world.ExpectAsync(assume + Token("{'sub':'repo:acme/shop:environment:prod'}"));
    }

    [Theory]
    [InlineData("gitlab.com", "sub", "job_project_path:acme/*")]
    [InlineData("gitlab.com", "sub", "job_project_id:7:*")]
    [InlineData("gitlab.com", "sub", "source_project_path:acme/*")]
    [InlineData("gitlab.com", "sub", "source_project_id:7:*")]
    [InlineData("gitlab.com", "job_project_path", "acme/*")]
    [InlineData("token.actions.githubusercontent.com", "sub", "repo:acme@123/*")]
    [InlineData("token.actions.githubusercontent.com", "repository_owner_id", "123")]
    public void Public_issuers_claim_can_name_the_owner(string issuer, string claim, string pattern)
    {
        var trust = Trust($"{{'StringLike':{{'localhost:{claim}':'{pattern}'}}}}").Replace("localhost", issuer, StringComparison.Ordinal);
        world.Run($"PutOpenIDConnectProvider&Url=https://{issuer}&ClientIDList=['us']&Keys={Keys}");
        Assert.NotNull(world.Run($"CreateRole&RoleName={Guid.NewGuid():N}&PolicyDocument={trust}"));
    }

    [Fact]
    public async Task Upgrade_opens_no_stored_trust_policy()
    {
        var (open, earlier) = (AddRole("open", IamWorld.Trust), AddRole("earlier", Trust(Subject)));
        world.Api.Identities.Change(all => all.With(all.FindRole(world.Api.Account, "earlier") with { HasCurrentTrust = false }));
        await world.ExpectAsync($"{open}{Token()} > AccessDenied\nUpdateRole&RoleName=earlier&Description=d\n{earlier}{Token()} > AccessDenied");
        Assert.NotNull(world.Run($"UpdateAssumeRolePolicy&RoleName=earlier&PolicyDocument={Trust(Subject)}"));
        await world.ExpectAsync(earlier + Token());
    }

    [Fact]
    public async Task Session_has_the_tokens_tags_and_ends_with_its_provider()
    {
        var assume = AddRole("tags", Trust(Subject, "*"));
        world.Run(
            "PutRolePolicy&RoleName=tags&PolicyName=p&PolicyDocument={'Statement':{'Effect':'Allow','Action':'*','Resource':'*','Condition':"
                + "{'StringEquals':{'aws:PrincipalTag/team':'blue','aws:FederatedProvider':'~oidc-provider/localhost'}}}}"
        );
        var session = await world.ExpectAsync(assume + Token(Tags));
        await world.ExpectAsync("ListUsers > AccessDenied", await world.ExpectAsync(assume + Token()));
        await world.ExpectAsync("ListUsers", await world.ExpectAsync(assume + Token("{'https://aws.amazon.com/tags/principal_tags/team':'blue'}")));
        await world.ExpectAsync("DeleteOpenIDConnectProvider&OpenIDConnectProviderArn=~oidc-provider/localhost", session);
        AddRole("again", Trust(Subject));
        await world.ExpectAsync("ListUsers > InvalidClientTokenId", session);
    }

    [Fact]
    public async Task Provider_of_an_earlier_release_admits_the_same_audiences_until_it_is_stored_again()
    {
        var assume = AddRole("client", Trust("{'StringEquals':{'localhost:sub':'pod'}}"));
        var (onlyAzp, onlyAud) = (assume + Token("{'azp':'us','aud':'account'}"), assume + Token("{'azp':'them'}"));
        world.Api.Identities.Change(all => all.With(all.ProviderOf(world.Api.Account, "https://localhost")! with { ChecksAzp = false }));
        await world.ExpectAsync($"{onlyAzp} > {Invalid}\n{onlyAud}");
        Assert.NotNull(world.Run("PutOpenIDConnectProvider&Url=https://localhost&ClientIDList=['us']"));
        await world.ExpectAsync($"{onlyAzp}\n{onlyAud} > {Invalid}");
    }

    [Fact]
    public async Task Thumbprints_and_stored_keys_do_not_replace_each_other()
    {
        const string Provider = "OpenIDConnectProviderArn=~oidc-provider/localhost";
        var assume = AddRole("pinned", Trust(Subject));
        await world.ExpectAsync($"UpdateOpenIDConnectProviderThumbprint&{Provider}&ThumbprintList.member.1={1:D40}\n{assume}{Token()}");
        AddRole("pinned-again", Trust(Subject));
        await world.ExpectAsync($"GetOpenIDConnectProvider&{Provider} > ThumbprintList={1:D40}");
    }

    [Fact]
    public async Task Unsigned_requests_are_limited()
    {
        var (clock, large) = (new TestClock(), new DefaultHttpContext { Request = { ContentLength = UnsignedRequests.MaxBody + 1 } });
        var limits = new UnsignedRequests(clock);
        Assert.Equal(UnsignedRequests.MaxBurst, Enumerable.Range(0, 1000).Count(_ => limits.TryAdmit(null)));
        Assert.Equal("Throttling", (await Assert.ThrowsAsync<AwsException>(() => limits.ReadAsync(large).AsTask())).Code);
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal("RequestEntityTooLargeException", (await Assert.ThrowsAsync<AwsException>(() => limits.ReadAsync(large).AsTask())).Code);
    }

    [Fact]
    public async Task Keys_are_cached_through_rotations_and_outages()
    {
        var (clock, keys, names) = (new TestClock(), Keys, new SubjectAlternativeNameBuilder());
        names.AddIpAddress(IPAddress.Loopback);
        using var certificate = Issue("issuer", Key, "issuer", Key, names.Build()).CopyWithPrivateKey(Key);
        var chain = SslStreamCertificateContext.Create(certificate, null, offline: true);
        await using var server = await HttpsServer.StartAsync(
            _ => new(() => chain),
            http =>
                http.Response.WriteAsync(
                    http.Request.Path == "/keys" && http.Request.Headers.UserAgent.Count > 0
                        ? keys
                        : $$"""{"issuer":"https://{{http.Request.Host}}","jwks_uri":"https://{{http.Request.Host}}/keys"}"""
                )
        );
        var put = $"PutOpenIDConnectProvider&Url=https://127.0.0.1:{server.Port}&ThumbprintList=";
        var identities = world.Api.Identities;
        var first = new IssuerKeys(identities, clock);
        world.Run($"{put}['{1:D40}']");
        await first.StartDueFetches(onlyUsed: true);
        Assert.Empty(first.ListFailures());
        await Assert.ThrowsAsync<StsException>(() => FindAsync(first, "1"));
        Assert.Single(first.ListFailures());
        world.Run($"{put}['{certificate.Thumbprint}']");
        Assert.Empty(first.ListFailures());
        Assert.Equal("1", await FindAsync(first, "1"));
        keys = Keys.Replace("\"1\"", "\"2\"", StringComparison.Ordinal);
        Assert.Equal("1", await FindAsync(first, "2"));
        clock.Advance(IssuerKeys.MinPause);
        Assert.Equal("2", await FindAsync(first, "2"));
        Assert.Equal((1, 0, 1), (await RefreshAsync(default), await RefreshAsync(IssuerKeys.RefreshAfter), await RefreshAsync(IssuerKeys.RewriteAfter)));
        Assert.Empty(first.ListFailures());

        // A server that starts during an outage uses the shared keys.
        keys = "broken";
        await RefreshAsync(IssuerKeys.RefreshAfter);
        var second = new IssuerKeys(identities, clock);
        Assert.Equal(("2", "2"), (await FindAsync(first, "2"), await FindAsync(second, "2")));
        await second.StartDueFetches();
        Assert.Single(first.ListFailures());

        // One server's news of a withdrawal is enough.
        keys = """{"keys":[]}""";
        await RefreshAsync(IssuerKeys.RefreshAfter);
        keys = "{}";
        Assert.Equal("", await FindAsync(first, "2"));
        await Assert.ThrowsAsync<StsException>(() => FindAsync(second, "2"));

        keys = Keys;
        await RefreshAsync(IssuerKeys.RefreshAfter);
        keys = "broken";
        await RefreshAsync(IssuerKeys.MaxAge);
        Assert.Equal("IDPCommunicationError", (await Assert.ThrowsAsync<StsException>(() => FindAsync(first, "1"))).Code);

        async Task<string> FindAsync(IssuerKeys at, string id)
        {
            var provider = identities.Read().Record.AllProviders().Single(one => one.Keys is null);
            return string.Concat((await at.FindAsync(provider, id, TestContext.Current.CancellationToken)).Select(key => key.Kid));
        }

        // Returns the number of writes, none of which may need an approval.
        async Task<int> RefreshAsync(TimeSpan after)
        {
            clock.Advance(after);
            var before = identities.Records.Read();
            await first.StartDueFetches(onlyUsed: true);
            first.ShareFetchedKeys();
            var writes = before.WritesTo(identities.Records.Read());
            Assert.Null(RightsGain.Describe(before, writes));
            return writes.Length;
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Thumbprint_of_a_ca_counts_only_if_it_has_signed(bool hasSigned)
    {
        using var ca = Issue("ca", Key, "root", Other, X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using var leaf = Issue("leaf", Other, "ca", hasSigned ? Key : Other, X509BasicConstraintsExtension.CreateForEndEntity());
        using var chain = new X509Chain { ChainPolicy = { RevocationMode = X509RevocationMode.NoCheck, ExtraStore = { ca } } };
        chain.Build(leaf);
        Assert.Equal(hasSigned, IssuerClient.IsPinned(chain, [ca.Thumbprint]));
    }

    private static X509Certificate2 Issue(string name, ECDsa key, string issuer, ECDsa signer, X509Extension extension) =>
        new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256) { CertificateExtensions = { extension } }.Create(
            new($"CN={issuer}"),
            X509SignatureGenerator.CreateForECDsa(signer),
            DateTimeOffset.UtcNow.AddDays(-1),
            DateTimeOffset.UtcNow.AddDays(1),
            [1]
        );

    private static string Trust(string condition, string action = "AssumeRoleWithWebIdentity") =>
        $$"""{'Statement':{'Effect':'Allow','Principal':{'Federated':'~oidc-provider/localhost'},'Action':'sts:{{action}}','Condition':{{condition}} } }""";

    private static string Encode(string json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json.Replace('\'', '"')));

    private static string Token(string changes = "{}", string header = Header, ECDsa? key = null)
    {
        var claims = new JsonObject
        {
            ["iss"] = "https://localhost",
            ["sub"] = "pod",
            ["aud"] = "us",
            ["ref"] = "main",
            ["exp"] = 9_000_000_000,
        };
        foreach (var (name, value) in JsonNode.Parse(changes.Replace('\'', '"'))!.AsObject())
        {
            claims[name] = value?.DeepClone();
        }

        var signed = $"{Encode(header)}.{Encode(Members.Compact(claims).ToJsonString())}";
        return $"{signed}.{Base64Url.EncodeToString((key ?? Key).SignData(Encoding.ASCII.GetBytes(signed), HashAlgorithmName.SHA256))}";
    }

    // Also registers the provider. Returns the request without its token.
    private string AddRole(string name, string trust)
    {
        world.Run($"PutOpenIDConnectProvider&Url=https://localhost&ClientIDList=['us']&Keys={Keys}");
        world.Run($"CreateRole&RoleName={name}&PolicyDocument={trust}");
        return $"AssumeRoleWithWebIdentity&RoleArn=~role/{name}&RoleSessionName=job&WebIdentityToken=";
    }
}
