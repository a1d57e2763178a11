using System.Security.Cryptography;

namespace Strongroom.Deployment;

/// <summary>The random part of resource ids, in the form that AWS uses.</summary>
public static class ResourceName
{
    // 11 characters from an alphabet of 32 have 55 bits. Only lower case is used, so that ids also work on case-insensitive file systems.
    private const string Alphabet = "234567abcdefghijklmnopqrstuvwxyz";
    private const int Length = 11;
    private const int MaxLength = 16;

    /// <summary>Whether an id has this kind, and the form that the CloudHSM v2 API requires.</summary>
    /// <param name="id">For example backup-abcdefghijk.</param>
    /// <param name="kind">The beginning of the id, with the hyphen.</param>
    public static bool IsValid(string id, string kind) =>
        id.StartsWith(kind, StringComparison.Ordinal)
        && id.Length - kind.Length is >= Length and <= MaxLength
        && id[kind.Length..].All(letter => char.IsAsciiLetter(letter) || letter is >= '2' and <= '7');

    public static string Generate() => RandomNumberGenerator.GetString(Alphabet, Length);
}
