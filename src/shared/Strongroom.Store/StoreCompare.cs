namespace Strongroom.Store;

/// <summary>A condition of a transaction: the record must have been last written in exactly this revision.</summary>
/// <param name="Modified"><see cref="Revision.None"/> means that the record must not exist.</param>
public readonly record struct StoreCompare(string Path, Revision Modified);
