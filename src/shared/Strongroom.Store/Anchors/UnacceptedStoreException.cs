namespace Strongroom.Store.Anchors;

/// <summary>The store is not served as it is, but admins may accept it.</summary>
public abstract class UnacceptedStoreException(string message, Acceptance? acceptable) : StoreException(message)
{
    /// <summary>The decision that would make this store acceptable; null if there is none, because it happened while the HSM was running.</summary>
    public Acceptance? Acceptable { get; } = acceptable;
}
