using System.Runtime.InteropServices;

namespace Strongroom.Hsm.Objects;

/// <summary>
/// A sorted list of pairs (64-bit key, handle). The key is a class or the hash of a label or id. The list consists of chunks, with 16 bytes
/// for each pair. Finding the first pair needs two binary searches, and adding one moves at most one chunk. Not thread-safe: the
/// <see cref="ObjectIndex"/> that owns it must hold its lock.
/// </summary>
internal sealed class OrderedIndex
{
    private const int ChunkSize = 512;

    private readonly List<List<Entry>> _chunks = [];

    public int Count { get; private set; }

    public void Add(ulong key, ObjectHandle handle)
    {
        var entry = new Entry(key, handle.Value);
        if (_chunks.Count == 0)
        {
            _chunks.Add([]);
        }

        int chunkIndex = FindChunkIndex(entry);
        List<Entry> chunk = _chunks[chunkIndex];
        int place = chunk.BinarySearch(entry);
        if (place >= 0)
        {
            return;
        }

        int insertAt = ~place; // BinarySearch returns the complement of the next larger entry's index.
        chunk.Insert(insertAt, entry);
        Count++;
        if (chunk.Count > ChunkSize)
        {
            // If the new entry is at the end, split there. Then chunks stay full when entries are added in order.
            int splitAt = insertAt == chunk.Count - 1 ? insertAt : chunk.Count / 2;
            List<Entry> upper = new(ChunkSize + 1);
            upper.AddRange(CollectionsMarshal.AsSpan(chunk)[splitAt..]);
            chunk.RemoveRange(splitAt, chunk.Count - splitAt);
            _chunks.Insert(chunkIndex + 1, upper);
        }
    }

    public void Remove(ulong key, ObjectHandle handle)
    {
        if (_chunks.Count == 0)
        {
            return;
        }

        int chunkIndex = FindChunkIndex(new Entry(key, handle.Value));
        int place = _chunks[chunkIndex].BinarySearch(new Entry(key, handle.Value));
        if (place < 0)
        {
            return;
        }

        _chunks[chunkIndex].RemoveAt(place);
        Count--;
        if (_chunks[chunkIndex].Count == 0)
        {
            _chunks.RemoveAt(chunkIndex);
        }
    }

    /// <summary>Fills the span with the next handles that have this key, in order.</summary>
    /// <param name="after">Only higher handles are returned.</param>
    /// <returns>Number of handles. If it is less than the length of the span, there are no more.</returns>
    public int ReadHandles(ulong key, ObjectHandle after, Span<ObjectHandle> handles)
    {
        if (_chunks.Count == 0)
        {
            return 0;
        }

        var cursor = new Entry(key, after.Value);
        int firstChunk = FindChunkIndex(cursor);
        int position = _chunks[firstChunk].BinarySearch(cursor);
        int start = position >= 0 ? position + 1 : ~position;
        int count = 0;
        for (int chunk = firstChunk; chunk < _chunks.Count; chunk++)
        {
            int skipped = chunk == firstChunk ? start : 0;
            foreach (Entry entry in CollectionsMarshal.AsSpan(_chunks[chunk])[skipped..])
            {
                if (entry.Key != key || count == handles.Length)
                {
                    return count;
                }

                handles[count++] = new ObjectHandle(entry.Handle);
            }
        }

        return count;
    }

    // Returns the last chunk whose first entry is not greater than the given one.
    private int FindChunkIndex(Entry entry)
    {
        int low = 0;
        int high = _chunks.Count - 1;
        while (low < high)
        {
            int middle = (low + high + 1) / 2;
            if (_chunks[middle][0].CompareTo(entry) <= 0)
            {
                low = middle;
            }
            else
            {
                high = middle - 1;
            }
        }

        return low;
    }

    private readonly record struct Entry(ulong Key, ulong Handle) : IComparable<Entry>
    {
        public int CompareTo(Entry other) => Key != other.Key ? Key.CompareTo(other.Key) : Handle.CompareTo(other.Handle);
    }
}
