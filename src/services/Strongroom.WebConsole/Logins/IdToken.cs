using System.Text;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;

namespace Strongroom.WebConsole.Logins;

/// <summary>Validates an ID token (OpenID Connect Core 3.1.3.7).</summary>
internal static class IdToken
{
    /// <returns>The claims, which count only if there is no fault.</returns>
    public static async Task<(JsonObject Claims, string? Fault)> ReadAsync(
        string token,
        OpenIdConnectConfiguration provider,
        ProviderSettings settings,
        string nonce,
        DateTimeOffset now
    )
    {
        SecurityKey[] shared = settings.ClientSecret is { Length: > 0 } secret ? [new SymmetricSecurityKey(Encoding.UTF8.GetBytes(secret))] : [];
        var skew = TokenValidationParameters.DefaultClockSkew;
        var rules = new TokenValidationParameters
        {
            ValidIssuer = settings.Issuer,
            ValidAudience = settings.ClientId,
            IssuerSigningKeys = [.. provider.SigningKeys, .. shared],

            // `exp` is required, and `nbf` is optional.
            LifetimeValidator = (notBefore, expires, _, _) => expires > now.UtcDateTime - skew && (notBefore is null || notBefore <= now.UtcDateTime + skew),
            // The token came directly from the provider. If the provider publishes no keys, TLS replaces the check of
            // the signature (OpenID Connect Core 3.1.3.7, step 6).
            SignatureValidator = string.IsNullOrEmpty(provider.JwksUri) ? (text, _) => new JsonWebToken(text) : null,
        };
        var result = await new JsonWebTokenHandler().ValidateTokenAsync(token, rules);
        if (result is not { IsValid: true, SecurityToken: JsonWebToken valid } || ParseClaims(valid) is not { } claims)
        {
            return ([], Explain(result.Exception));
        }

        var mustNameClient = claims["azp"] is not null || valid.Audiences.Count() > 1;
        if (mustNameClient && claims.Text("azp") != settings.ClientId)
        {
            return (claims, "another client requested it");
        }

        if (claims.Text("nonce") != nonce)
        {
            return (claims, "it belongs to another login");
        }

        return (claims, claims.Text("sub").Length == 0 ? "it names nobody" : null);
    }

    private static JsonObject? ParseClaims(JsonWebToken token) => Provider.Parse(Base64UrlEncoder.Decode(token.EncodedPayload));

    private static string Explain(Exception? failure) =>
        failure switch
        {
            SecurityTokenInvalidIssuerException => "it has another issuer",
            SecurityTokenInvalidAudienceException => "it is for another client",
            SecurityTokenInvalidLifetimeException => "it has expired, or a clock is wrong",
            SecurityTokenInvalidSignatureException => "it is not signed with one of the provider's RSA or ECDSA keys",
            _ => "it is missing or malformed. The scopes must contain openid",
        };
}
