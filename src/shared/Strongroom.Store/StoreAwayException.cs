namespace Strongroom.Store;

/// <summary>The store does not answer for now. The request was not carried out and can be repeated.</summary>
/// <param name="message">Names the store, the reason, and what to do about it.</param>
public sealed class StoreAwayException(string message, Exception? inner = null) : StoreException(message, inner)
{
    public override bool Fatal => false;
}
