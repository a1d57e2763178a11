using System.Text.RegularExpressions;

namespace Strongroom.Aws.Identities;

/// <summary>The changes of identity providers. The limits are AWS's.</summary>
public static partial class ProviderChanges
{
    private const int MaxProviders = 100;
    private const int MaxAudiences = 100;
    private const int MaxThumbprints = 5;
    private const int MaxTextLength = 255;

    public static OidcProvider[] AllProviders(this IdentityRecord record) => record.Providers ?? [];

    internal static OidcProvider? ProviderOf(this IdentityRecord record, string account, string url) =>
        Array.Find(record.AllProviders(), provider => provider.Account == account && provider.Url == url);

    internal static OidcProvider FindProvider(this IdentityRecord record, string account, string arn) =>
        Array.Find(record.AllProviders(), provider => provider.Account == account && provider.Arn == Partitions.ToStored(arn))
        ?? throw IdentityException.Missing($"The OpenID Connect provider {arn} cannot be found in account {account}.");

    internal static OidcProvider NewProvider(this IdentityRecord record, string account, string url, DateTimeOffset now)
    {
        if (url.Length > MaxTextLength || !ValidUrl().IsMatch(url) || !Uri.TryCreate(url, UriKind.Absolute, out _))
        {
            throw IdentityException.Invalid(
                $"The issuer's URL must have the form https://HOST[:PORT][/PATH], with at most {MaxTextLength} characters and no query."
            );
        }

        if (record.ProviderOf(account, url) is not null)
        {
            throw IdentityException.Exists($"Provider with url {url} already exists.");
        }

        if (record.AllProviders().Count(other => other.Account == account) >= MaxProviders)
        {
            throw IdentityException.Limit($"The account already has {MaxProviders} providers, which is the maximum.");
        }

        return new OidcProvider(account, url, UniqueId.Generate("OIDC"), now, Audiences: [], Thumbprints: []);
    }

    internal static IdentityRecord WithProvider(this IdentityRecord record, OidcProvider provider)
    {
        if (provider.Audiences.Length > MaxAudiences)
        {
            throw IdentityException.Limit($"A provider can have at most {MaxAudiences} audiences.");
        }

        if (provider.Audiences.Any(audience => audience.Length is 0 or > MaxTextLength || audience.Any(char.IsControl)))
        {
            throw IdentityException.Invalid($"An audience must have 1 to {MaxTextLength} printable characters.");
        }

        if (provider.Thumbprints.Length > MaxThumbprints || provider.Thumbprints.Any(hash => hash.Length != 40 || !hash.All(char.IsAsciiHexDigit)))
        {
            throw IdentityException.Invalid($"A provider can have up to {MaxThumbprints} thumbprints, each of 40 hexadecimal digits.");
        }

        if (provider is { Keys: not null, Authorities: not null })
        {
            throw IdentityException.Invalid("A provider with keys from a file is never contacted, so it can't have a CA.");
        }

        return record.With(provider);
    }

    internal static IdentityRecord WithoutProvider(this IdentityRecord record, OidcProvider provider) =>
        record with
        {
            Providers = record.AllProviders().Where(other => other.Id != provider.Id).ToArrayOrNull(),
        };

    [GeneratedRegex(@"\Ahttps://[A-Za-z0-9._-]+(:[0-9]{1,5})?(/[A-Za-z0-9._/-]*)?\z")]
    private static partial Regex ValidUrl();
}
