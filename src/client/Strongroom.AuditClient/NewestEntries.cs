using Strongroom.Audit;

namespace Strongroom.AuditClient;

/// <summary>Finds a log's newest matching entries. It reads as few segments as possible, newest first.</summary>
public static class NewestEntries
{
    /// <param name="segments">The segments, oldest first.</param>
    /// <param name="read">Returns the entries of a segment, in order.</param>
    /// <returns>The newest matching entries, oldest first.</returns>
    public static async Task<IReadOnlyList<AuditEntry>> FindAsync<T>(
        IReadOnlyList<T> segments,
        Func<T, IAsyncEnumerable<AuditEntry>> read,
        Func<AuditEntry, bool> isMatch,
        int count
    )
    {
        var newest = new List<AuditEntry>();
        for (var i = segments.Count - 1; i >= 0 && newest.Count < count; i--)
        {
            var newestOfSegment = await read(segments[i]).Where(isMatch).TakeLast(count - newest.Count).ToListAsync();
            newest.InsertRange(0, newestOfSegment);
        }

        return newest;
    }
}
