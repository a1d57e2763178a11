namespace Strongroom.Store;

/// <summary>The changes that a watch reports.</summary>
/// <param name="Changes">Ordered by commit. All changes of one commit are in the same result. Null if they were compacted: then read all
/// records again.</param>
/// <param name="UpTo">The watch has reported all changes below the prefix up to this revision.</param>
/// <param name="IsLast">Whether all changes that were committed before the call have been reported.</param>
public sealed record WatchResult(IReadOnlyList<StoreChange>? Changes, Revision UpTo, bool IsLast = false);
