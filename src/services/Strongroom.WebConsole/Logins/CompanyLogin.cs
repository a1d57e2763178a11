using System.Buffers.Text;
using System.Text;
using Strongroom.Aws.Identities;

namespace Strongroom.WebConsole.Logins;

/// <summary>
/// The login with OpenID Connect: the authorization code flow with PKCE. The console stores nothing for a login that has only begun. State, nonce
/// and verifier are derived from a secret in the browser's cookie.
/// </summary>
internal static class CompanyLogin
{
    private const int MaxNameLength = 64,
        MaxNext = 1000;

    public static async Task<Reply> BeginAsync(Visit visit)
    {
        var settings = SettingsOf(visit);
        using var provider = new Provider(settings);
        var (secret, next) = (Secrets.New(), visit["next"].Length <= MaxNext ? visit["next"] : "");
        var endpoint = (await provider.DiscoverAsync(visit.Cancel)).Authorization;
        Cookies.CompanyLogin.Write(visit, $"{secret} {next}");
        var query = To(
            "",
            ("response_type", "code"),
            ("client_id", settings.ClientId),
            ("redirect_uri", Callback(visit)),
            ("scope", settings.Scopes),
            ("state", Derive(secret, "state")),
            ("nonce", Derive(secret, "nonce")),
            ("code_challenge", Secrets.Hash(Derive(secret, "verifier"))),
            ("code_challenge_method", "S256")
        );
        return new Done(endpoint.AbsoluteUri + (endpoint.Query.Length == 0 ? query : "&" + query[1..]));
    }

    /// <summary>The browser comes from the provider's site, so it sends no cookie. It does after one more navigation.</summary>
    public static Task<Reply> ReturnAsync(Visit visit) =>
        Task.FromResult<Reply>(LoginPages.Continue(To("login/finish", ("code", visit["code"]), ("state", visit["state"]), ("error", visit["error"]))));

    public static async Task<Reply> FinishAsync(Visit visit)
    {
        var settings = SettingsOf(visit);
        if (Cookies.CompanyLogin.Read(visit.Site, visit.Http)?.Split(' ', 2) is not [var secret, var next] || visit["state"] != Derive(secret, "state"))
        {
            throw LoginPages.Refuse(visit, BrowserSession.ByProvider, "This login did not begin in this browser, or is already finished. Log in again.");
        }

        Cookies.CompanyLogin.Delete(visit);
        if (visit.IsSet("error"))
        {
            throw LoginPages.Refuse(visit, BrowserSession.ByProvider, $"The identity provider refused the login: {visit["error"]}");
        }

        using var provider = new Provider(settings);
        var token = await provider.RedeemAsync(visit["code"], Derive(secret, "verifier"), Callback(visit), visit.Cancel);
        var claims = ClaimsOf(token);
        if (FindFault(claims, settings, Derive(secret, "nonce"), visit.Site.Time.GetUtcNow()) is { } fault)
        {
            throw LoginPages.Refuse(visit, BrowserSession.ByProvider, $"The identity provider's token is not valid: {fault}.");
        }

        var (groups, roles) = (Values(claims, settings.GroupsClaim), visit.Site.Identities.Read().Record.AllRoles());
        var role = settings.Roles.Where(one => groups.Contains(one.Group)).SelectMany(one => roles.Where(role => role.Id == one.RoleId)).FirstOrDefault()
            ?? throw LoginPages.Refuse(
                visit,
                BrowserSession.ByProvider,
                $"None of your groups has a role here. The claim '{settings.GroupsClaim}' lists: {string.Join(", ", groups.DefaultIfEmpty("nothing"))}."
            );
        await LoginPages.BeginAsync(visit, Person.Of(role, NameOf(claims)), BrowserSession.ByProvider, TimeSpan.FromSeconds(role.LongestSession));
        return new Done(LoginPages.Inside(visit, next));
    }

    /// <summary>OpenID Connect Core 3.1.3.7. The token came directly from the provider over TLS, which replaces the check of its signature (step 6).</summary>
    internal static string? FindFault(JsonObject claims, ProviderSettings settings, string nonce, DateTimeOffset now) =>
        claims.Text("iss") != settings.Issuer ? "it has another issuer"
        : !Values(claims, "aud").Contains(settings.ClientId) ? "it is for another client"
        : (claims["azp"] is not null || Values(claims, "aud").Length > 1) && claims.Text("azp") != settings.ClientId ? "another client requested it"
        : claims["exp"] is not JsonValue end || !end.TryGetValue<double>(out var seconds) || seconds <= now.ToUnixTimeSeconds() ? "it has expired"
        : claims.Text("nonce") != nonce ? "it belongs to another login"
        : claims.Text("sub").Length == 0 ? "it names nobody"
        : null;

    /// <summary>The name in the log of calls. People can often choose their other claims, so only a verified e-mail address replaces the subject.</summary>
    internal static string NameOf(JsonObject claims)
    {
        var name = claims.Flag("email_verified") && claims.Text("email") is { Length: > 0 } email ? email : claims.Text("sub");
        var plain = string.Concat(
            name.Select(letter => char.IsAsciiLetterOrDigit(letter) || "_+=,.@-".Contains(letter, StringComparison.Ordinal) ? letter : '-')
        );

        // Two names must not become one.
        return plain == name && name.Length <= MaxNameLength ? name : $"{plain[..Math.Min(plain.Length, MaxNameLength - 13)]}-{Secrets.Hash(name)[..12]}";
    }

    private static JsonObject ClaimsOf(string token) =>
        token.Split('.') is [_, var payload, _]
        && Base64Url.IsValid(payload)
        && Provider.Parse(Encoding.UTF8.GetString(Base64Url.DecodeFromChars(payload))) is { } claims
            ? claims
            : throw new RefusedException("The identity provider did not send an ID token. The scopes must contain openid.");

    private static string[] Values(JsonObject claims, string name) => claims[name] is JsonValue one ? [one.ToString()] : claims.Texts(name);

    private static string Derive(string secret, string purpose) => Secrets.Hash($"{purpose} {secret}");

    private static string Callback(Visit visit) => new Uri(visit.Site.Settings.PublicAddress, "login/callback").AbsoluteUri;

    private static ProviderSettings SettingsOf(Visit visit) =>
        visit.Site.Settings.Provider ?? throw new RefusedException("This console has no identity provider. To add one, run: strongroom console oidc");
}
