namespace Strongroom.Store;

/// <summary>One operation of a transaction: a put or a delete.</summary>
/// <param name="Path">The path to write. As in etcd, a transaction can write a path only once.</param>
/// <param name="Value">The new value, or null to delete the record. Deleting a missing record is not an error.</param>
public readonly record struct StoreOperation(string Path, ReadOnlyMemory<byte>? Value)
{
    public static StoreOperation Put(string path, ReadOnlyMemory<byte> value) => new(path, value);

    public static StoreOperation Delete(string path) => new(path, null);
}
