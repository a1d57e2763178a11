namespace Strongroom.Kms.Records;

/// <summary>Names in ordinal order, for lists that are sent in pages. Several threads can use this object at the same time.</summary>
internal sealed class OrderedNames
{
    private readonly Lock _lock = new();
    private readonly SortedSet<string> _names = new(StringComparer.Ordinal);

    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _names.Count;
            }
        }
    }

    public void Add(string name)
    {
        lock (_lock)
        {
            _names.Add(name);
        }
    }

    public void Remove(string name)
    {
        lock (_lock)
        {
            _names.Remove(name);
        }
    }

    /// <summary>Returns the names that follow a name. That name itself need not exist any more.</summary>
    /// <param name="after">The name; empty returns the first names.</param>
    public string[] Next(string after, int most)
    {
        lock (_lock)
        {
            return _names.Max is not { } last || string.CompareOrdinal(after, last) >= 0 ? [] : [.. _names.GetViewBetween(after + '\0', last).Take(most)];
        }
    }
}
