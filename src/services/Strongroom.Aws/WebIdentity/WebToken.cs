using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Sts;

namespace Strongroom.Aws.WebIdentity;

/// <summary>A JSON Web Token that a caller presents. Its claims count only after <see cref="ValidateAsync"/>. Each refusal is an <see cref="StsException"/>.</summary>
internal sealed class WebToken(JsonWebToken token, JsonObject claims)
{
    private const int MaxLength = 20_000;
    private const int MaxName = 600;
    private const int MaxDepth = 16;

    private const string TagsClaim = "https://aws.amazon.com/tags";
    private const string FlatTag = $"{TagsClaim}/principal_tags/";
    private const string SourceClaim = "https://aws.amazon.com/source_identity";

    private static readonly string[] Algorithms = ["RS256", "RS384", "RS512", "ES256", "ES384", "ES512"];

    // As in AWS.
    private static readonly TimeSpan Skew = TimeSpan.FromMinutes(5);

    private readonly JsonObject _claims = claims;

    public string Issuer { get; } = RequireText(claims, "iss");

    public string Subject { get; } = RequireText(claims, "sub");

    /// <summary>Empty if the token names no key.</summary>
    public string KeyId => token.Kid ?? "";

    /// <summary>The session tags, in AWS's nested or flattened form.</summary>
    public (string Key, string Value)[] Tags =>
        [
            .. ObjectOrEmpty(ObjectOrEmpty(_claims[TagsClaim])["principal_tags"]).Select(tag => (tag.Key, TagValue(tag.Value))),
            .. _claims.Where(claim => claim.Key.StartsWith(FlatTag, StringComparison.Ordinal)).Select(tag => (tag.Key[FlatTag.Length..], TagValue(tag.Value))),
        ];

    public string[] TransitiveKeys =>
        [.. ValuesAsTexts(ObjectOrEmpty(_claims[TagsClaim])["transitive_tag_keys"]), .. ValuesAsTexts(_claims[$"{TagsClaim}/transitive_tag_keys"])];

    /// <param name="text">May end with a newline, because SDKs send the token's file unchanged.</param>
    public static WebToken Parse(string text)
    {
        try
        {
            if (text.Length > MaxLength)
            {
                throw RoleRequest.Invalid($"WebIdentityToken has more than {MaxLength} characters.");
            }

            var token = new JsonWebToken(text.Trim());
            if (token.IsEncrypted || !Algorithms.Contains(token.Alg) || token.TryGetHeaderValue("crit", out object _))
            {
                throw Invalid($"The token must be signed with one of {string.Join(", ", Algorithms)}, without encryption or critical headers.");
            }

            var strict = new JsonDocumentOptions { AllowDuplicateProperties = false, MaxDepth = MaxDepth };
            var claims = JsonNode.Parse(Base64UrlEncoder.Decode(token.EncodedPayload), documentOptions: strict);
            return new(token, claims as JsonObject ?? []);
        }
        catch (Exception malformed)
            when (malformed is ArgumentException or JsonException or FormatException or InvalidOperationException or SecurityTokenException)
        {
            throw Invalid("The ID Token provided is not a valid JWT.");
        }
    }

    public static StsException Invalid(string message) => new("InvalidIdentityToken", StatusCodes.Status400BadRequest, message);

    public async Task ValidateAsync(OidcProvider provider, JsonWebKey[] keys, DateTimeOffset now)
    {
        var rules = new TokenValidationParameters
        {
            ValidIssuer = provider.Url,
            IssuerSigningKeys = keys,
            ValidAlgorithms = Algorithms,
            TryAllIssuerSigningKeys = KeyId.Length == 0,
            AudienceValidator = (_, _, _) => RegisteredAudiences(provider) is not [],
            // The claim exp (`ends`) is required, and nbf (`begins`) is optional: a comparison with null is false.
            LifetimeValidator = (begins, ends, _, _) => ends > now.UtcDateTime - Skew && !(begins > now.UtcDateTime + Skew),
        };
        if (await new JsonWebTokenHandler().ValidateTokenAsync(token, rules) is { IsValid: false } result)
        {
            throw result.Exception switch
            {
                SecurityTokenInvalidLifetimeException { Expires: null } => Invalid("The token has no claim exp."),
                SecurityTokenInvalidLifetimeException { Expires: { } end } when end < now.UtcDateTime => RoleRequest.Invalid(
                    $"Token expired at {end:s}Z. Get a new one from its issuer.",
                    "ExpiredTokenException"
                ),
                SecurityTokenInvalidLifetimeException => Invalid("The token is not valid yet. Check the clocks of its issuer and of this server."),
                SecurityTokenInvalidAudienceException => Invalid(
                    "Incorrect token audience. Request a token for one of the provider's audiences. If the token has the claim azp, register that value too."
                ),
                _ => Invalid($"The token is not signed with a key of the provider {provider.Url}."),
            };
        }

        if (_claims.ContainsKey(SourceClaim))
        {
            throw Invalid($"The claim {SourceClaim} is not supported by this server.");
        }
    }

    /// <summary>Returns the token's audiences that the provider lists. The claim azp can replace aud.</summary>
    public string[] RegisteredAudiences(OidcProvider provider)
    {
        var usesAzp = provider.ChecksAzp && ValuesAsTexts(_claims["azp"]) is not [];
        return [.. ValuesAsTexts(_claims[usesAzp ? "azp" : "aud"]).Intersect(provider.Audiences)];
    }

    public Dictionary<string, string[]> SessionConditionKeys(OidcProvider provider) =>
        new()
        {
            ["aws:FederatedProvider"] = [provider.Arn],
            [$"{provider.Name}:sub"] = [Subject],
            [$"{provider.Name}:aud"] = ValuesAsTexts(_claims["azp"]).ToArrayOrNull() ?? RegisteredAudiences(provider),
        };

    /// <summary>Adds the claims as condition keys. Keys ignore case, so a claim SUB must not replace sub.</summary>
    public void AddConditionKeys(Dictionary<string, string[]> context, OidcProvider provider)
    {
        context[$"{provider.Name}:oaud"] = ValuesAsTexts(_claims["aud"]);
        var others = _claims
            .OrderBy(claim => claim.Key.Any(char.IsUpper)) // Lower case comes first, and TryAdd keeps the first.
            .Select(claim => KeyValuePair.Create($"{provider.Name}:{claim.Key}", ValuesAsTexts(claim.Value)));
        foreach (var (key, values) in SessionConditionKeys(provider).Concat(others))
        {
            context.TryAdd(key, values);
        }
    }

    private static string RequireText(JsonObject claims, string claim) =>
        claims[claim] is JsonValue value && value.TryGetValue(out string? text) && text.Length is > 0 and <= MaxName && !text.Any(char.IsControl)
            ? text
            : throw Invalid($"The token needs a claim {claim} of 1 to {MaxName} printable characters.");

    private static string[] ValuesAsTexts(JsonNode? claim)
    {
        var values = claim is JsonArray items ? items.AsEnumerable() : [claim];
        return [.. values.OfType<JsonValue>().Select(value => value.ToString())];
    }

    private static JsonObject ObjectOrEmpty(JsonNode? claim) =>
        (claim ?? new JsonObject()) as JsonObject ?? throw Invalid($"The claim {TagsClaim} and its principal_tags must be objects.");

    private static string TagValue(JsonNode? value) =>
        ValuesAsTexts(value) is [var only] ? only : throw Invalid("Each session tag in the token must have exactly one value.");
}
