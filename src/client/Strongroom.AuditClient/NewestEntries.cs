using Strongroom.Audit;

namespace Strongroom.AuditClient;

/// <summary>
/// Finds the newest matching entries of a log that consists of segments. It reads from the newest segment backwards, and reads no more
/// segments than necessary.
/// </summary>
public static class NewestEntries
{
    /// <param name="segments">The segments, oldest first.</param>
    /// <param name="read">Returns the entries of a segment, in order.</param>
    /// <returns>The newest matching entries, oldest first.</returns>
    public static async Task<IReadOnlyList<AuditEntry>> FindAsync<T>(
        IReadOnlyList<T> segments,
        Func<T, IAsyncEnumerable<AuditEntry>> read,
        Func<AuditEntry, bool> takes,
        int count
    )
    {
        var found = new List<AuditEntry>();
        for (var i = segments.Count - 1; i >= 0 && found.Count < count; i--)
        {
            var newestOfSegment = new Queue<AuditEntry>();
            await foreach (var entry in read(segments[i]).Where(takes))
            {
                newestOfSegment.Enqueue(entry);
                if (newestOfSegment.Count > count - found.Count)
                {
                    newestOfSegment.Dequeue();
                }
            }

            found.InsertRange(0, newestOfSegment);
        }

        return found;
    }
}
