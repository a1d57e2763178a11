namespace Strongroom.Store;

/// <summary>The store failed. The message says why.</summary>
public class StoreException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>True if the store must not be used any more. False for a temporary failure, such as a full disk.</summary>
    public virtual bool Fatal => true;
}
