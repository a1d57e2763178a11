using System.Security.Cryptography;

namespace Strongroom.Audit;

/// <summary>The chain with which HSMs anchor a server's trail. Its signed value is an <see cref="AuditHead"/> that names the log in place of an HSM.</summary>
public static class TrailLink
{
    /// <summary>No HSM's id begins with it, so a head of such a log can't pass for one of an HSM's log.</summary>
    public const string IdPrefix = "trail-";

    public static bool IsLogId(string text) =>
        text.Length > IdPrefix.Length
        && text.Length <= 32
        && text.StartsWith(IdPrefix, StringComparison.Ordinal)
        && text[IdPrefix.Length..].All(letter => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter));

    /// <param name="mark">The SHA-256 of the mark's text.</param>
    public static AuditDigest Next(AuditDigest previous, AuditDigest mark) => AuditDigest.From(SHA256.HashData([.. previous.ToArray(), .. mark.ToArray()]));
}
