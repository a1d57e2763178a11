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
        int needed = (int)Math.Min((long)skip + limit + 1, int.MaxValue);

        // cloudhsm-cli looks up a reference by asking for one key after the next lower handle.
        bool isLookup = query.IsEmpty && limit == 1 && !count && after != ObjectHandle.None && caller.PageEnds.GroupOf(after) is null;
        List<FoundObject>? all = count ? finder.Find(caller, query.Necessary, query.Matches, ObjectHandle.None, int.MaxValue) : null;
        List<FoundObject> matches = (isLookup, all) switch
        {
            (true, _) => finder.FindByHandle(caller, query.Necessary, query.Matches, after, needed),
            (_, not null) when after == ObjectHandle.None => all,
            _ => finder.Find(caller, query.Necessary, query.Matches, after, needed),
        };

        int next = Math.Min(skip, matches.Count); // index of the next match to read
        FoundObject? last = null;
        var keys = new List<(ObjectHandle, AttributeReading[])>();
        for (int bytes = 0; next < matches.Count && keys.Count < limit && bytes < MaxBytes; next++)
        {
            // Keys that were destroyed meanwhile are skipped.
            Outcome<AttributeReading[]> read = reader.Read(caller, matches[next].Handle, types);
            if (read.IsOk)
            {
                keys.Add((matches[next].Handle, read.Value));
                last = matches[next];
                bytes += read.Value.Sum(reading => reading.Size);
            }
        }

        bool hasMore = next < matches.Count;
        if (hasMore && !isLookup && last is { } end)
        {
            caller.PageEnds.Add(end);
        }

        return new KeySearchPage(all?.Count ?? 0, keys, hasMore);
    }
}
