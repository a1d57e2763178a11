namespace Strongroom.Hsm.Objects;

/// <summary>A match of a search, and its place in the result.</summary>
internal readonly record struct FoundObject(SearchGroup Group, ObjectHandle Handle);
