using Strongroom.Files;
using Strongroom.Hsm.Sessions;

namespace Strongroom.Hsm.Lookup;

/// <summary>Searches a caller's keys by any combination of attributes, and reads attributes of the found keys in the same request.</summary>
internal sealed class KeySearch(Finder finder, AttributeReader reader)
{
    // Keeps the attributes of a page much smaller than the largest frame.
    private const int MaxBytes = 512 * 1024;

    /// <summary>Returns one page of keys with their attributes.</summary>
    /// <param name="after">None, or the last handle of the previous page.</param>
    /// <param name="skip">How many further matches to leave out before the page begins.</param>
    /// <param name="limit">0 to 4096.</param>
    /// <param name="count">Whether to count all matches. This examines every candidate.</param>
    public KeySearchPage Search(CallingInstance caller, KeyQuery query, ObjectHandle after, int skip, int limit, bool count, ReadOnlySpan<AttributeType> types)
    {
        limit = Math.Clamp(limit, 0, ClusterLimits.MaxSearchPage);
        // One more match than the page needs shows whether another page follows.
        int needed = count ? int.MaxValue : (int)Math.Min((long)skip + limit + 1, int.MaxValue);
        ObjectHandle start = count ? ObjectHandle.None : after;
        List<ObjectHandle> matches = finder.Find(caller, query.Necessary, query.Matches, start, needed);
        int first = 0;
        if (count && after != ObjectHandle.None) // counting has also found the matches of earlier pages
        {
            int position = matches.BinarySearch(after);
            first = position >= 0 ? position + 1 : ~position;
        }

        int next = (int)Math.Min((long)first + skip, matches.Count); // index of the next match to read
        var keys = new List<(ObjectHandle, AttributeReading[])>();
        for (int bytes = 0; next < matches.Count && keys.Count < limit && bytes < MaxBytes; next++)
        {
            // Keys that were destroyed meanwhile are skipped.
            Outcome<AttributeReading[]> read = reader.Read(caller, matches[next], types);
            if (read.IsOk)
            {
                keys.Add((matches[next], read.Value));
                bytes += read.Value.Sum(reading => reading.Size);
            }
        }

        bool hasMore = next < matches.Count;
        return new KeySearchPage(count ? matches.Count : 0, keys, hasMore);
    }
}
