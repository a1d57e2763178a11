namespace Strongroom.Hsm.Objects;

/// <summary>One page of the keys that a search has found, with the caller's own keys first.</summary>
/// <param name="Total">Number of all matches; 0 if they were not counted.</param>
/// <param name="Keys">The keys, with their attributes in the order of the request.</param>
public sealed record KeySearchPage(long Total, IReadOnlyList<(ObjectHandle Handle, AttributeReading[] Attributes)> Keys, bool More);
