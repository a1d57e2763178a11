using System.Buffers;
using System.Security.Cryptography;
using System.Text;

namespace Strongroom.Kms.Access;

/// <summary>How a request names a key: by id, by alias (alias/…), or by the ARN of either.</summary>
/// <param name="Id">The key's id; null if <paramref name="Alias"/> names the key.</param>
internal sealed record KmsKeyReference(string Account, string? Id, string? Alias)
{
    public const string NameRule = "must have 1 to 256 printable characters, and must not begin with alias/ or arn:";

    private const string KeyPrefix = "key/";
    private const string AliasPrefix = "alias/";
    private const string MultiRegionPrefix = "mrk-";

    private static readonly SearchValues<char> HexDigits = SearchValues.Create("0123456789abcdef");
    private static readonly SearchValues<char> HexDigitsAndDash = SearchValues.Create("0123456789abcdef-");

    /// <param name="seeded">The keys that can also be found by <see cref="IdOfName"/>. Null in production.</param>
    /// <exception cref="AwsException">The text names a key of another region, is not the name of a key, or is an alias that the operation
    /// does not accept.</exception>
    public static KmsKeyReference Parse(string text, AwsCall call, bool takesAlias, KmsState? seeded)
    {
        var account = call.Caller.AccountId;
        var resource = text;
        if (text.StartsWith("arn:", StringComparison.Ordinal))
        {
            if (
                text.Split(':', 6) is not [_, _, "kms", var region, var arnAccount, var rest]
                || !(rest.StartsWith(KeyPrefix, StringComparison.Ordinal) || rest.StartsWith(AliasPrefix, StringComparison.Ordinal))
            )
            {
                throw new AwsException("InvalidArnException", $"Invalid arn {text}");
            }

            if (region != call.Region)
            {
                throw KmsErrors.NotFound($"Invalid arn {region}");
            }

            account = arnAccount;
            resource = rest.StartsWith(KeyPrefix, StringComparison.Ordinal) ? rest[KeyPrefix.Length..] : rest;
        }

        var isAlias = resource.StartsWith(AliasPrefix, StringComparison.Ordinal);
        if (isAlias && !takesAlias)
        {
            throw call.Operation is "CreateAlias" or "UpdateAlias"
                ? KmsErrors.Invalid("Aliases must refer to keys. Not aliases")
                : new AwsException("InvalidArnException", "Key Aliases are not supported for this operation.");
        }

        if (isAlias)
        {
            return new KmsKeyReference(account, Id: null, resource);
        }

        if (IsId(resource))
        {
            return new KmsKeyReference(account, resource, Alias: null);
        }

        var key = seeded?.Key(new KeyName(call.Region, IdOfName(resource))) ?? throw KmsErrors.NotFound($"Invalid keyId '{resource}'");
        return new KmsKeyReference(account, key.Record.Id, Alias: null);
    }

    /// <summary>Whether this text can be the id of a seeded key, which only test deployments have.</summary>
    public static bool IsSeededKeyName(string? text) =>
        text is { Length: > 0 and <= 256 }
        && !text.Any(char.IsControl)
        && !text.StartsWith(AliasPrefix, StringComparison.Ordinal)
        && !text.StartsWith("arn:", StringComparison.Ordinal);

    /// <summary>Hashes a name to a key id: emulators accept any text as an id, but the HSMs need 16 bytes.</summary>
    /// <remarks>Committed ciphertexts contain the result, so this function must never change.</remarks>
    public static string IdOfName(string name) =>
        IsId(name) ? name : new Guid(SHA256.HashData(Encoding.UTF8.GetBytes(name)).AsSpan(0, 16), bigEndian: true).ToString();

    public static string NewId(bool isMultiRegion) => isMultiRegion ? $"{MultiRegionPrefix}{Guid.NewGuid():N}" : Guid.NewGuid().ToString();

    /// <summary>Whether a text has the form of the ids that <see cref="NewId"/> returns.</summary>
    public static bool IsId(string text, bool isMultiRegion) => IsId(text) && text.StartsWith(MultiRegionPrefix, StringComparison.Ordinal) == isMultiRegion;

    public string Arn(string region) => Alias is null ? KeyRecord.ArnOf(region, Account, Id!) : AliasRecord.ArnOf(region, Account, Alias);

    private static bool IsId(string text) =>
        text.StartsWith(MultiRegionPrefix, StringComparison.Ordinal)
            ? text.Length == MultiRegionPrefix.Length + 32 && !text.AsSpan(MultiRegionPrefix.Length).ContainsAnyExcept(HexDigits)
            : !text.AsSpan().ContainsAnyExcept(HexDigitsAndDash) && Guid.TryParseExact(text, "D", out _);
}
