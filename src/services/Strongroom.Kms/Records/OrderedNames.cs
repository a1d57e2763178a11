namespace Strongroom.Kms.Records;

/// <summary>Names in ordinal order, for lists that are sent in pages. Several threads can use this object at the same time.</summary>
internal sealed class OrderedNames
{
    // A name is added again with each change of its record, so the collection needs a limit.
    private const int MaxUnsorted = 200_000;

    private readonly Lock _lock = new();

    // Until the names are first read, they are only collected. Sorting them at once is many times faster.
    private List<string>? _unsorted = [];

    public int Count
    {
        get
        {
            lock (_lock)
            {
                return Names.Count;
            }
        }
    }

    // The first read sorts the collected names. The caller must hold the lock.
    private SortedSet<string> Names
    {
        get
        {
            field ??= new(_unsorted!, StringComparer.Ordinal);
            _unsorted = null;
            return field;
        }
    }

    public void Add(string name)
    {
        lock (_lock)
        {
            ICollection<string> unsortedOrSorted = _unsorted is { Count: < MaxUnsorted } ? _unsorted : Names;
            unsortedOrSorted.Add(name);
        }
    }

    public void Remove(string name)
    {
        lock (_lock)
        {
            Names.Remove(name);
        }
    }

    /// <summary>Returns the names that follow a name. That name itself need not exist any more.</summary>
    /// <param name="after">The name; empty returns the first names.</param>
    public string[] Next(string after, int most)
    {
        lock (_lock)
        {
            var last = Names.Max;
            var hasMore = last is not null && string.CompareOrdinal(after, last) < 0;
            // The smallest text that sorts after `after` is `after` with the character 0 appended.
            return hasMore ? [.. Names.GetViewBetween(after + '\0', last).Take(most)] : [];
        }
    }
}
