using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Microsoft.IdentityModel.Tokens;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;

namespace Strongroom.Aws.WebIdentity;

/// <summary>
/// The keys that an issuer published at one time. They are one of the deployment's records, for servers that restart or can't reach the issuer. They are
/// not in the provider's record, because each change of that needs approvals and a backup.
/// </summary>
/// <param name="Keys">A JSON Web Key Set. Null if the issuer had no usable key.</param>
/// <param name="At">When the fetch began.</param>
internal sealed record PublishedKeys(string Source, string? Keys, DateTimeOffset At)
{
    private static readonly ConditionalWeakTable<string, JsonWebKey[]> Parsed = [];

    public static RecordKind<PublishedKeys> Kind { get; } = new("issuer-keys", IdentityJson.Default.PublishedKeys, keys => keys.Source);

    /// <summary>Returns an id for a provider's keys. It changes with the CA or thumbprints, so older keys are ignored.</summary>
    public static string SourceOf(OidcProvider provider) =>
        $"{provider.Id}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(provider.KeySource)))}";

    /// <exception cref="IdentityException">The key set can't be used.</exception>
    public static JsonWebKey[] Parse(string? keys) => keys is null ? [] : Parsed.GetValue(keys, IssuerFiles.ReadKeys);

    /// <summary>Ignores the order, which some issuers change with each answer.</summary>
    public bool HasSameKeys(PublishedKeys other) => PublicKeyTexts(Keys).SetEquals(PublicKeyTexts(other.Keys));

    private static HashSet<string> PublicKeyTexts(string? keys) => [.. Parse(keys).Select(key => $"{key.Kid} {key.N} {key.E} {key.X} {key.Y}")];
}
