namespace Strongroom.Store;

/// <summary>A page of records, ordered by the bytes of their paths.</summary>
/// <param name="Records">Null if the requested revision was compacted. Start again at a newer revision.</param>
/// <param name="Next">Pass this as <see cref="ReadRequest.After"/> to get the next page; null if this is the last page. A page can have
/// fewer records than requested, or none, although there is a next page.</param>
/// <param name="Compacted">Changes up to this revision were deleted. A watch can start at this revision or later.</param>
public sealed record ReadPage(IReadOnlyList<StoredRecord>? Records, Revision At, string? Next, Revision Compacted);
