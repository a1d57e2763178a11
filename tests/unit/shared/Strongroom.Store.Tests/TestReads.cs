using Strongroom.Store.Heads;

namespace Strongroom.Store.Tests;

internal static class TestReads
{
    /// <summary>Applies the commits up to a position. Returns false if one read does not reach it in time.</summary>
    public static async ValueTask<bool> CatchUpAsync(this SealedStore store, HeadPosition position, TimeSpan within, CancellationToken cancel)
    {
        if (store.Position >= position)
        {
            return true;
        }

        try
        {
            await store.CatchUpAsync().WaitAsync(within, cancel);
        }
        catch (TimeoutException) { }

        return store.Position >= position;
    }
}
