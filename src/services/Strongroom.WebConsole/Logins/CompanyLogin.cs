using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Strongroom.Aws.Identities;

namespace Strongroom.WebConsole.Logins;

/// <summary>The login with OpenID Connect: the authorization code flow with PKCE.</summary>
/// <remarks>A pending login stores nothing: state, nonce and verifier derive from a secret in a cookie.</remarks>
internal static class CompanyLogin
{
    private const int MaxNext = 1000;

    public static async Task<Reply> BeginAsync(Visit visit)
    {
        var settings = SettingsOf(visit);
        using var provider = new Provider(settings);
        var secret = Secrets.New();
        var next = visit["next"].Length <= MaxNext ? visit["next"] : "";
        var request = new OpenIdConnectMessage
        {
            IssuerAddress = Provider.RequireHttps((await provider.DiscoverAsync(visit.Cancel)).AuthorizationEndpoint).AbsoluteUri,
            ResponseType = OpenIdConnectResponseType.Code,
            ClientId = settings.ClientId,
            RedirectUri = CallbackUrlOf(visit),
            Scope = settings.Scopes,
            State = Derive(secret, "state"),
            Nonce = Derive(secret, "nonce"),
            Parameters = { ["code_challenge"] = Secrets.Hash(Derive(secret, "verifier")), ["code_challenge_method"] = "S256" },
            // The provider's own session would otherwise log the person in again without a question.
            Prompt = Cookies.LoggedOut.Read(visit.Site, visit.Http) is null ? null : OpenIdConnectPrompt.Login,
            EnableTelemetryParameters = false,
        };
        Cookies.CompanyLogin.Write(visit, $"{secret} {next}");
        return new Done(request.CreateAuthenticationRequestUrl());
    }

    public static async Task<Reply> FinishAsync(Visit visit)
    {
        var settings = SettingsOf(visit);
        var cookie = Cookies.CompanyLogin.Read(visit.Site, visit.Http);
        if (cookie?.Split(' ', 2) is not [var secret, var next] || visit["state"] != Derive(secret, "state"))
        {
            throw LoginPages.Refuse(visit, BrowserSession.ByProvider, "This login did not begin in this browser, or is already finished. Log in again.");
        }

        Cookies.CompanyLogin.Delete(visit);
        if (visit.IsSet("error"))
        {
            throw LoginPages.Refuse(visit, BrowserSession.ByProvider, $"The identity provider refused the login: {visit["error"]}");
        }

        var claims = await ReadClaimsAsync(visit, settings, secret);
        var groups = Claims.Values(claims, settings.GroupsClaim);
        var roles = visit.Site.Identities.Read().Record.AllRoles();
        var roleIds = settings.Roles.Where(mapping => groups.Contains(mapping.Group)).Select(mapping => mapping.RoleId);
        var grantedRoles = roleIds.SelectMany(id => roles.Where(role => role.Id == id)).Distinct().ToArray();
        if (grantedRoles is not [var firstRole, ..])
        {
            // _claim_names lists the claims that the provider has left out of the token.
            var areGroupsSent = Claims.Find(claims, "_claim_names." + settings.GroupsClaim) is null;
            var cause = areGroupsSent
                ? $"None of your groups has a role here. The claim '{settings.GroupsClaim}' lists: {string.Join(", ", groups.DefaultIfEmpty("nothing"))}."
                : "The identity provider left your groups out, because there are too many. In Entra ID, send only the groups that are assigned to this application.";
            throw await RefuseAsync(visit, NameOrDefault(claims, settings), cause);
        }

        var name = await RequireNameAsync(visit, claims, settings);
        var session = await LoginPages.BeginSessionAsync(
            visit,
            Person.Of(firstRole, name),
            BrowserSession.ByProvider,
            TimeSpan.FromSeconds(firstRole.LongestSession)
        );
        session.Roles = [.. grantedRoles.Select(role => (Person.Of(role, name), session.Began.AddSeconds(role.LongestSession)))];
        Cookies.LoggedOut.Delete(visit);
        return new Done(LoginPages.UrlAfterLogin(visit, next));
    }

    /// <summary>Switches to another of the person's roles. The lifetime counts from the original login.</summary>
    public static async Task<Reply> SwitchRoleAsync(Visit visit)
    {
        var roles = visit.Session.Roles;
        var now = visit.Site.Time.GetUtcNow();
        var (person, end) = Array.Find(roles, role => role.Person.Id == visit.Id && role.End > now);
        if (person is null)
        {
            throw new RefusedException("Your login does not give you this role, or no longer does. Log in again.");
        }

        var session = await LoginPages.BeginSessionAsync(visit, person, BrowserSession.ByProvider, end - now);
        session.Roles = roles;
        return new Done("./");
    }

    // Logs the refusal in the trail. Each person gets only a few such events, so that nobody can fill the trail.
    private static async Task<RefusedException> RefuseAsync(Visit visit, string name, string cause)
    {
        if (visit.Site.Attempts.TryCount($"company {name}", address: ""))
        {
            var person = new Person("", name, Account: "", Arn: "", name);
            var session = LoginPages.NewSession(visit, person, BrowserSession.ByProvider, TimeSpan.Zero);
            await visit.CallsOf(session).LogRefusedLoginAsync(cause);
        }

        return LoginPages.Refuse(visit, BrowserSession.ByProvider, cause, name);
    }

    private static string NameOrDefault(JsonObject claims, ProviderSettings settings)
    {
        var hasNameClaim = settings.NameClaim is { } claim && Claims.Values(claims, claim) is [{ Length: > 0 }];
        return Claims.NameOf(claims, hasNameClaim ? settings.NameClaim : null);
    }

    private static async Task<string> RequireNameAsync(Visit visit, JsonObject claims, ProviderSettings settings)
    {
        try
        {
            return Claims.NameOf(claims, settings.NameClaim);
        }
        catch (RefusedException missing)
        {
            throw await RefuseAsync(visit, Claims.NameOf(claims), missing.Message);
        }
    }

    private static async Task<JsonObject> ReadClaimsAsync(Visit visit, ProviderSettings settings, string secret)
    {
        using var provider = new Provider(settings);
        var discovery = await provider.DiscoverAsync(visit.Cancel);
        var grant = new OpenIdConnectMessage
        {
            GrantType = OpenIdConnectGrantTypes.AuthorizationCode,
            Code = visit["code"],
            RedirectUri = CallbackUrlOf(visit),
            Parameters = { ["code_verifier"] = Derive(secret, "verifier") },
        };
        var tokens = await provider.RedeemCodeAsync(discovery, grant, visit.Cancel);
        var (claims, fault) = await IdToken.ReadAsync(tokens.Id, discovery, settings, Derive(secret, "nonce"), visit.Site.Time.GetUtcNow());
        if (fault is not null)
        {
            throw LoginPages.Refuse(visit, BrowserSession.ByProvider, $"The identity provider's ID token is not valid: {fault}.");
        }

        // A provider may send the claims of the scopes only from UserInfo (OpenID Connect Core 5.4).
        string[] required = [settings.GroupsClaim, settings.NameClaim ?? "sub"];
        var lacksRequired = required.Any(claim => Claims.Find(claims, claim) is null);
        var lacksEmail = settings.NameClaim is null && Claims.VerifiedEmailOf(claims) is null && settings.Scopes.Split(' ').Contains("email");
        if (discovery.UserInfoEndpoint is { Length: > 0 } address && (lacksRequired || lacksEmail))
        {
            try
            {
                Claims.MergeUserInfo(claims, await provider.GetAsync(address, tokens.Access, visit.Cancel));
            }
            catch (RefusedException) when (!lacksRequired)
            {
                // The ID token is enough for a login. Its subject then names the person.
            }
        }

        return claims;
    }

    private static string Derive(string secret, string purpose) => Secrets.Hash($"{purpose} {secret}");

    private static string CallbackUrlOf(Visit visit) => new Uri(visit.Site.Settings.PublicAddress, "login/callback").AbsoluteUri;

    private static ProviderSettings SettingsOf(Visit visit) =>
        visit.Site.Settings.Provider ?? throw new RefusedException("This console has no identity provider. To add one, run: strongroom console oidc enable");
}
