using System.Buffers;

namespace Strongroom.Kms.Keys;

/// <summary>Compares keys with the filters of ListKeyDetails. It checks no permissions, so its results must not reach a caller directly.</summary>
/// <param name="text">A tag, or a part of an id, alias or description in upper or lower case. Empty matches every key.</param>
/// <param name="keyState">The state to find, or null for all states.</param>
internal sealed class KeyDetailsFilter(KmsState kmsState, string text, string? keyState)
{
    // With more matches than this, reading all keys in order of name fills a page faster than sorting the matches.
    private const int MaxMatches = 2000;

    private readonly SearchValues<string> _text = SearchValues.Create([text], StringComparison.OrdinalIgnoreCase);

    public bool IsTextIn(string value) => text.Length == 0 || value.AsSpan().ContainsAny(_text);

    /// <summary>Whether the text is a tag's whole name or value, NAME=VALUE, or NAME=. Tags are case-sensitive.</summary>
    public bool IsInTags(KeyRecord key)
    {
        foreach (var tag in key.Tags)
        {
            if (text == tag.Key || text == tag.Value || IsPair(tag))
            {
                return true;
            }
        }

        return false;
    }

    public bool HasState(KeyRecord key) => keyState is null || kmsState.StateOf(key).ToString() == keyState;

    /// <summary>Returns an account's matching keys in any order. Null without a filter, or if too many match.</summary>
    public KnownKey[]? FindFewMatches(string region, string account)
    {
        if (text.Length == 0 && keyState is null)
        {
            return null;
        }

        var index = kmsState.IndexOf(region, account);
        var byAlias = index
            .Aliases.Copy()
            .Where(alias => IsTextIn(alias.Name))
            .Select(alias => kmsState.Key(new KeyName(region, alias.Key)))
            .OfType<KnownKey>();
        var byRecord = index
            .Keys.Copy()
            .Where(key => IsTextIn(key.Record.Id) || IsTextIn(key.Record.Description) || IsInTags(key.Record))
            .Select(kmsState.WithoutExpired);
        var matches = (text.Length == 0 ? byRecord : byRecord.Concat(byAlias))
            .Where(key => HasState(key.Record))
            .DistinctBy(key => key.Record.Id)
            .Take(MaxMatches + 1)
            .ToArray();
        return matches.Length <= MaxMatches ? matches : null;
    }

    // Whether the text is NAME=VALUE or NAME= of this tag. It is not split at =, which names and values can contain.
    private bool IsPair(Tag tag) =>
        text.StartsWith(tag.Key, StringComparison.Ordinal)
        && text.AsSpan(tag.Key.Length) is ['=', .. var value]
        && (value.IsEmpty || value.SequenceEqual(tag.Value));
}
