namespace Strongroom.Store;

/// <summary>The disk is full. Nothing was written. Reading still works, and writing will work again when there is space.</summary>
public sealed class StoreFullException(string store, Exception? inner)
    : StoreException($"No room in {store}: the write was refused, nothing was changed.", inner)
{
    public override bool Fatal => false;
}
