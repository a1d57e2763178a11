using System.Text.Json.Serialization;

namespace Strongroom.Aws.Identities;

/// <summary>An issuer of OpenID Connect tokens that the roles of one account can trust.</summary>
/// <param name="Url">Equal to the claim iss of its tokens.</param>
/// <param name="Id">A later provider with the same URL has another id, so sessions end when their provider is deleted.</param>
/// <param name="Audiences">A token must be for one of them.</param>
/// <param name="Thumbprints">The SHA-1 hashes of further certificates that are trusted for connections to the issuer.</param>
public sealed record OidcProvider(string Account, string Url, string Id, DateTimeOffset Created, string[] Audiences, string[] Thumbprints) : IIamEntity
{
    internal const string Scheme = "https://";

    /// <summary>A JSON Web Key Set. Null: the servers fetch the keys from the issuer.</summary>
    public string? Keys { get; init; }

    /// <summary>The CAs for connections to the issuer, in PEM. Null: those that the machine trusts.</summary>
    public string? Authorities { get; init; }

    /// <summary>Whether a token's claim azp replaces its audience, as in AWS. False if a release before 0.10 stored it, so that an upgrade admits no new tokens.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ChecksAzp { get; init; }

    public Dictionary<string, string>? Tags { get; init; }

    /// <summary>Also the prefix of its condition keys.</summary>
    [JsonIgnore]
    public string Name => Url[Scheme.Length..];

    [JsonIgnore]
    public string Arn => ArnOf(Account, Url);

    /// <summary>A text that changes with each setting that decides which keys are trusted.</summary>
    internal string KeySource => $"{string.Join(',', Thumbprints)}\0{Keys}\0{Authorities}";

    internal static string ArnOf(string account, string url)
    {
        var name = url.StartsWith(Scheme, StringComparison.Ordinal) ? url[Scheme.Length..] : url;
        return $"arn:aws:iam::{account}:oidc-provider/{name}";
    }
}
