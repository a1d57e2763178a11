namespace Strongroom.Store;

/// <summary>The queue of changes is full, or the writer did not get the write lock in time. The change was not made.</summary>
public sealed class StoreBusyException(string message) : StoreException(message)
{
    public override bool Fatal => false;
}
