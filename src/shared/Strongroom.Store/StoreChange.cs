namespace Strongroom.Store;

/// <summary>A change of one record by a commit.</summary>
/// <param name="Value">The new value; null if the record was deleted.</param>
public readonly record struct StoreChange(string Path, ReadOnlyMemory<byte>? Value, Revision Revision);
