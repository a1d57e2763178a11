using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;
using Strongroom.Deployment.Disk;
using Strongroom.WebConsole;
using Strongroom.WebConsole.Logins;
using Strongroom.WebConsole.Serving;

namespace Strongroom.AdminCli.Tests.Servers;

public sealed class LoginRulesTests : IDisposable
{
    private const string Password = "a long password";

    private static readonly ProviderSettings Provider = new("https://login.example", "console", "groups", "openid", [new GroupRole("staff", "AROA")]);
    private static readonly ConsoleSettings Default = new(1, "127.0.0.1:2280", 30, []);

    private readonly TemporaryDirectory _folder = new();
    private readonly TestClock _clock = new(DateTimeOffset.FromUnixTimeSeconds(1_800_000_000));
    private readonly byte[] _key = "12345678901234567890"u8.ToArray();

    // Each use is a new object, as after a restart.
    private PasswordLogins Passwords => new(new Layout(_folder.Path), _clock);

    private string Code => Totp.CodeOf(_key, Totp.StepOf(_clock.Now));

    /// <summary>RFC 6238, appendix B, with the last six digits.</summary>
    [Theory]
    [InlineData(59, "287082")]
    [InlineData(1111111109, "081804")]
    [InlineData(20000000000, "353130")]
    public void Totp_gives_the_codes_of_the_standard(long seconds, string code)
    {
        Assert.Equal(code, Totp.CodeOf(_key, Totp.StepOf(DateTimeOffset.FromUnixTimeSeconds(seconds))));
        Assert.Equal("GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ", Totp.ToBase32(_key));
    }

    [Fact]
    [SystemTest(Needs.Computing)]
    public void Password_login_needs_both_factors_takes_a_code_once_and_pauses_after_five_failures()
    {
        Assert.Throws<RefusedException>(() => Passwords.Set("AIDA", "too short", _key, Code));
        Assert.Throws<RefusedException>(() => Passwords.Set("AIDA", Password, _key, "000000"));
        Passwords.Set("AIDA", Password, _key, Code);
        Assert.False(Passwords.Check("AIDA", Password, Code));
        _clock.Advance(TimeSpan.FromSeconds(30));
        Assert.True(Passwords.Check("AIDA", Password, Code));
        Assert.False(Passwords.Check("AIDA", Password, Code));

        _clock.Advance(TimeSpan.FromSeconds(30));
        Assert.False(Passwords.Check(null, Password, Code));
        Assert.False(Passwords.Check("AIDA", Password, ""));
        Assert.False(Passwords.Check("AIDA", Password, Totp.CodeOf(_key, Totp.StepOf(_clock.Now) + 2)));
        Assert.False(Passwords.Check("AIDA", "", Code));
        Assert.False(Passwords.Check("AIDA", Password + " ", Code));
        Assert.False(Passwords.Check("AIDA", Password, Code));
        _clock.Advance(TimeSpan.FromMinutes(5));
        Assert.True(Passwords.Check("AIDA", Password, Code));
    }

    [Fact]
    public void Login_address_is_refused_when_expired_or_revoked()
    {
        var addresses = new LoginAddresses(new Layout(_folder.Path), _clock);
        var (late, revoked, good) = (New("A"), New("B"), New("C"));
        addresses.Revoke("B");
        _clock.Advance(TimeSpan.FromMinutes(9));
        Assert.Equal((null, "C"), (addresses.Redeem(revoked), addresses.Redeem(good)));
        _clock.Advance(TimeSpan.FromMinutes(1));
        Assert.Null(addresses.Redeem(late));

        string New(string user) => addresses.Create(Default, user).Query.Split('=')[1];
    }

    [Fact]
    public async Task Session_ends_after_the_idle_time_and_after_its_life()
    {
        var sessions = new BrowserSessions(TimeSpan.FromMinutes(30), _clock);
        var (watched, used) = (await BeginAsync(), await BeginAsync());
        foreach (var (minutes, expected) in new[] { (29, (true, true)), (1, (false, true)), (29, (false, true)), (1, (false, false)) })
        {
            _clock.Advance(TimeSpan.FromMinutes(minutes));
            Assert.Equal(expected, (sessions.Find(watched, isActivity: false) is not null, sessions.Find(used, isActivity: true) is not null));
        }

        Task<string> BeginAsync() =>
            sessions.BeginAsync(new BrowserSession(new Person("AIDA", "a", "1", "arn"), "test", _clock.Now, TimeSpan.FromHours(1)) { Region = "" });
    }

    [Theory]
    [InlineData("sub", "\"17\"", null)]
    [InlineData("iss", "\"https://login.example/\"", "it has another issuer")]
    [InlineData("aud", "\"other\"", "it is for another client")]
    [InlineData("aud", "[\"console\", \"other\"]", "another client requested it")]
    [InlineData("azp", "\"other\"", "another client requested it")]
    [InlineData("exp", "1799999700", "it has expired, or a clock is wrong")]
    [InlineData("exp", "null", "it has expired, or a clock is wrong")]
    [InlineData("nonce", "null", "it belongs to another login")]
    [InlineData("sub", "null", "it names nobody")]
    public async Task Id_token_is_refused_when_a_claim_is_wrong(string claim, string value, string? fault)
    {
        var claims = JsonNode.Parse("""{"iss":"https://login.example","aud":["console"],"exp":1800000001,"nonce":"n","sub":"1"}""")!.AsObject();
        claims[claim] = JsonNode.Parse(value);
        using var own = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (handler, payload) = (new JsonWebTokenHandler { SetDefaultTimesOnTokenCreation = false }, Aws.Members.Compact(claims).ToJsonString());
        var published = new OpenIdConnectConfiguration { JwksUri = "https://login.example/keys", SigningKeys = { Signer(own).Key } };

        Assert.Equal(fault, await FaultAsync(handler.CreateToken(payload, Signer(own)), published));
        Assert.Equal(fault, await FaultAsync(handler.CreateToken(payload), new OpenIdConnectConfiguration()));
        Assert.NotNull(await FaultAsync(handler.CreateToken(payload, Signer(other)), published));
        Assert.NotNull(await FaultAsync(handler.CreateToken(payload), published));

        static SigningCredentials Signer(ECDsa key) => new(new ECDsaSecurityKey(key), SecurityAlgorithms.EcdsaSha256);

        async Task<string?> FaultAsync(string token, OpenIdConnectConfiguration provider) =>
            (await IdToken.ReadAsync(token, provider, Provider, "n", _clock.Now)).Fault;
    }

    [Fact]
    public void Name_in_the_log_is_not_an_unverified_address_and_differs_for_different_people()
    {
        Assert.Equal("17", Claims.NameOf(new() { ["sub"] = "17", ["email"] = "boss@example.com" }));
        Assert.NotEqual(Claims.NameOf(new() { ["sub"] = "a|b" }), Claims.NameOf(new() { ["sub"] = "a/b" }));
    }

    [Fact]
    public void Settings_never_allow_plain_http_on_a_network()
    {
        Assert.Equal("https://192.0.2.1:2280/", (Default with { Listen = "192.0.2.1:2280" }).PublicAddress.AbsoluteUri);
        Assert.Null((Default with { Provider = Provider }).FindFault());
        Assert.NotNull((Default with { Provider = Provider with { Issuer = "http://login.example" } }).FindFault());
        Assert.NotNull((Default with { Listen = "0.0.0.0:2280" }).FindFault());
    }

    [Theory]
    [InlineData("""{"a":{"b":["x"]}}""", "a.b")]
    [InlineData("""{"https://example.com/groups":"x"}""", "https://example.com/groups")]
    [InlineData("""{"access":{"my":1,"my.app":{"roles":["x"]}}}""", "access.my.app.roles")]
    public void Claim_is_found_by_a_path_whose_names_contain_dots(string claims, string path) =>
        Assert.Equal(["x"], Claims.Values(JsonNode.Parse(claims)!.AsObject(), path));

    [Fact]
    public void UserInfo_cannot_name_another_person_or_verify_another_address()
    {
        var claims = new JsonObject { ["sub"] = "17", ["email"] = "boss@example.com" };
        Assert.Throws<RefusedException>(() => Claims.MergeUserInfo(claims, new() { ["sub"] = "18" }));
        Claims.MergeUserInfo(
            claims,
            new()
            {
                ["sub"] = "17",
                ["email"] = "erin@example.com",
                ["email_verified"] = true,
            }
        );
        Assert.Equal("erin@example.com", Claims.NameOf(claims));
    }

    [Theory]
    [InlineData("aaaaaaaaaaaa")]
    [InlineData("abcabcabcabc")]
    [InlineData("123456789012")]
    [InlineData("Password1234!")]
    [InlineData("qwertyuiop123")]
    public void Predictable_password_is_refused(string password) => Assert.Throws<RefusedException>(() => Passwords.Set("AIDA", password, _key, Code));

    [Fact]
    [SystemTest(Needs.Computing)]
    public void New_password_keeps_the_key_and_a_stranger_pauses_only_its_own_address()
    {
        Assert.Throws<RefusedException>(() => Passwords.Set("AIDA", Password, null, ""));
        Passwords.Set("AIDA", "the earlier one", _key, Code);
        Passwords.Set("AIDA", Password, null, "");
        var attempts = new LoginAttempts(_clock);
        for (var i = 0; i < 5; i++)
        {
            Assert.Equal((true, false), (attempts.TryCount("dora", $"2001:db8::{i}"), Passwords.Check("AIDA", "guess", "1")));
        }

        _clock.Advance(TimeSpan.FromSeconds(30));
        Assert.Equal(
            (false, true, true),
            (attempts.TryCount("DORA", "2001:db8::9"), attempts.TryCount("dora", "192.0.2.1"), Passwords.Check("AIDA", Password, Code))
        );
        _clock.Advance(TimeSpan.FromMinutes(5));
        Assert.True(attempts.TryCount("dora", "2001:db8::9"));
    }

    public void Dispose() => _folder.Dispose();
}
