using System.Text.RegularExpressions;

namespace Strongroom.Vault;

/// <summary>The name of a key in a request of a Vault client.</summary>
/// <param name="Candidates">possible ids and aliases in the KMS, in the order in which they are tried; not empty</param>
internal sealed partial record TransitKeyName(string Text, string[] Candidates)
{
    private const string Alias = "alias/";
    private const string Arn = "arn:";
    private const string MultiRegion = "mrk-";

    // Aliases can't contain dots, and Vault's own names can't contain slashes. So app.example becomes alias/dotted/app/example.
    private const string Dotted = "alias/dotted/";

    /// <summary>The alias for a new key with this name; null if no alias can have it.</summary>
    public string? NewAlias => ValidAlias().IsMatch(Candidates[^1]) ? Candidates[^1] : null;

    /// <summary>Whether the name has a form that only the KMS knows. Such a name refers to an existing key.</summary>
    public bool IsAliasOrArn => HasAliasOrArnPrefix(Text);

    /// <param name="parts">parts of the path; a name can contain slashes</param>
    public static TransitKeyName FromPath(string[] parts)
    {
        var text = string.Join('/', parts);
        return new TransitKeyName(text, CandidatesOf(text));
    }

    /// <summary>Returns Vault's name for an alias: alias/app becomes app, and alias/dotted/a/b becomes a.b.</summary>
    public static string VaultNameOf(string alias)
    {
        var afterDotted = alias.StartsWith(Dotted, StringComparison.Ordinal) ? alias[Dotted.Length..] : "";
        return afterDotted.Contains('/', StringComparison.Ordinal) ? afterDotted.Replace('/', '.') : alias[Alias.Length..];
    }

    // Clients of S3 use every form of name that AWS accepts. A name that looks like an id can also be an alias.
    private static string[] CandidatesOf(string text)
    {
        if (HasAliasOrArnPrefix(text))
        {
            return [text];
        }

        if (text.Contains('.', StringComparison.Ordinal) && !text.Contains('/', StringComparison.Ordinal))
        {
            return [Dotted + text.Replace('.', '/')];
        }

        var looksLikeId = Guid.TryParseExact(text, "D", out _) || text.StartsWith(MultiRegion, StringComparison.Ordinal);
        return looksLikeId ? [text, Alias + text] : [Alias + text];
    }

    private static bool HasAliasOrArnPrefix(string text) => text.StartsWith(Alias, StringComparison.Ordinal) || text.StartsWith(Arn, StringComparison.Ordinal);

    [GeneratedRegex(@"^alias/[A-Za-z0-9/_-]{1,250}\z")]
    private static partial Regex ValidAlias();
}
