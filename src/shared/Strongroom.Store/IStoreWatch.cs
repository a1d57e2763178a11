namespace Strongroom.Store;

/// <summary>Reads the changes below a prefix in order. Only calls of different methods may overlap.</summary>
public interface IStoreWatch : IAsyncDisposable
{
    /// <summary>Waits until there may be new changes. It can also return if there are none.</summary>
    ValueTask WaitAsync(CancellationToken cancel);

    /// <summary>
    /// Returns all changes after this watch's position that were committed before this call, and advances the position. Many changes are
    /// divided between several calls.
    /// </summary>
    ValueTask<WatchResult> CatchUpAsync(CancellationToken cancel);

    /// <summary>Skips a commit that the caller made itself.</summary>
    void Advance(Revision revision);
}
