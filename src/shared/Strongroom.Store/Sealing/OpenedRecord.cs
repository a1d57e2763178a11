namespace Strongroom.Store.Sealing;

/// <summary>The decrypted content of a record, in its own array.</summary>
/// <param name="Version">The version with which the record was encrypted.</param>
/// <param name="Epoch">The epoch whose key encrypts the record.</param>
public readonly record struct OpenedRecord(byte[] Content, ulong Version, ulong Epoch);
