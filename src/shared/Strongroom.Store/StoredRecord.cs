namespace Strongroom.Store;

/// <summary>A record as it is in the store.</summary>
/// <param name="Path">Its name, at most <see cref="StoreLimits.PathLength"/> printable ASCII characters.</param>
/// <param name="Modified">The revision in which it was last written.</param>
public readonly record struct StoredRecord(string Path, ReadOnlyMemory<byte> Value, Revision Modified);
