using Strongroom.Kmip;
using Strongroom.Kmip.Objects;

namespace Strongroom.Kms.Kmip;

/// <summary>Finds the objects that may have a text in an attribute. It keeps only hashes, so the caller must check each object. Not thread-safe.</summary>
internal sealed class TextIndex
{
    // Commits wait while the index is read.
    private const int MaxCandidates = 4096;

    private readonly SortedSet<(long Hash, string Id)> _entries = new(
        Comparer<(long Hash, string Id)>.Create(
            (left, right) => left.Hash == right.Hash ? string.CompareOrdinal(left.Id, right.Id) : left.Hash.CompareTo(right.Hash)
        )
    );

    public void Add(KmipObject stored) => EntriesOf(stored).ForEach(entry => _entries.Add(entry));

    public void Remove(KmipObject stored) => EntriesOf(stored).ForEach(entry => _entries.Remove(entry));

    /// <summary>Finds the text that the fewest objects have, and returns their ids.</summary>
    /// <returns>Null if each text occurs in too many objects.</returns>
    public string[]? Find(KmipScope scope, IEnumerable<string> texts)
    {
        string[]? rarest = null;
        foreach (var hash in texts.Select(text => HashOf(scope, text)))
        {
            var limit = rarest?.Length ?? MaxCandidates;
            var withHash = _entries.GetViewBetween((hash, ""), (hash + 1, ""));
            string[] ids = [.. withHash.Select(entry => entry.Id).Take(limit)];
            rarest = ids.Length < limit ? ids : rarest;
        }

        return rarest;
    }

    private static long HashOf(KmipScope scope, string text) => HashCode.Combine(scope, text);

    private static List<(long, string)> EntriesOf(KmipObject stored) =>
        [.. LocateFilter.TextsIn(TtlvCodec.Read(stored.Attributes)).Select(text => (HashOf(stored.Scope, text), stored.Id))];
}
