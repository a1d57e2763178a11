namespace Strongroom.Hsm.Sessions;

/// <summary>
/// The last objects of an instance's latest search pages. A request for the next page names only a handle, and that object may have been
/// destroyed or shared since. Only this list then shows in which group the search continues.
/// </summary>
internal sealed class PageEnds
{
    private const int Kept = 64;

    // All connections of the instance read and write the list.
    private readonly Lock _lock = new();
    private readonly List<FoundObject> _ends = [];

    public void Add(FoundObject end)
    {
        lock (_lock)
        {
            _ends.RemoveAll(earlier => earlier.Handle == end.Handle);
            if (_ends.Count == Kept)
            {
                _ends.RemoveAt(0);
            }

            _ends.Add(end);
        }
    }

    /// <summary>Returns null if no recent page ended with this object.</summary>
    public SearchGroup? GroupOf(ObjectHandle handle)
    {
        lock (_lock)
        {
            int index = _ends.FindIndex(end => end.Handle == handle);
            return index < 0 ? null : _ends[index].Group;
        }
    }
}
