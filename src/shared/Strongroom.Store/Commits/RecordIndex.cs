using System.Runtime.InteropServices;

namespace Strongroom.Store.Commits;

/// <summary>Metadata of an existing record. The consumer stores its content.</summary>
/// <param name="Modified">The store's revision in which it was last written.</param>
/// <param name="Version">The head's sequence in which it was last written.</param>
/// <param name="Tag">Its part of the sum in the head.</param>
/// <param name="Epoch">The oldest epoch whose key it needs.</param>
internal readonly record struct IndexEntry(Revision Modified, ulong Version, ContentSum Tag, ulong Epoch);

/// <summary>All existing records except the head, with their sum. Not thread-safe.</summary>
internal sealed class RecordIndex
{
    private readonly Dictionary<string, IndexEntry> _entries = new(StringComparer.Ordinal);
    private readonly Dictionary<ulong, int> _countByEpoch = [];

    public ContentSum Sum { get; private set; }

    public int Count => _entries.Count;

    public IEnumerable<string> Paths => _entries.Keys;

    public IndexEntry? Find(string path) => _entries.TryGetValue(path, out var entry) ? entry : null;

    public KeyValuePair<ulong, int>[] CountByEpoch() => [.. _countByEpoch];

    public void EnsureCapacity(int records) => _entries.EnsureCapacity(records);

    public void Put(string path, IndexEntry entry)
    {
        ref var slot = ref CollectionsMarshal.GetValueRefOrAddDefault(_entries, path, out var exists);
        if (exists)
        {
            Subtract(slot);
        }
        slot = entry;
        Sum += entry.Tag;
        CollectionsMarshal.GetValueRefOrAddDefault(_countByEpoch, entry.Epoch, out _)++;
    }

    public void Remove(string path)
    {
        if (_entries.Remove(path, out var old))
        {
            Subtract(old);
        }
    }

    private void Subtract(IndexEntry old)
    {
        Sum -= old.Tag;
        if (--_countByEpoch[old.Epoch] == 0)
        {
            _countByEpoch.Remove(old.Epoch);
        }
    }
}
