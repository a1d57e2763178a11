using Grpc.Core;

namespace Strongroom.Store.Etcd;

/// <summary>Finds how far etcd has compacted its history. etcd only shows that by refusing older reads.</summary>
internal sealed class CompactedRevision(EtcdStore store)
{
    // The oldest readable revision that the last search found. It only grows, so any thread may store its result.
    private long _oldestReadable = 1;

    /// <summary>Returns the oldest revision that etcd can still read, by binary search.</summary>
    public async Task<Revision> FindAsync(CancellationToken cancel)
    {
        var lastResult = Volatile.Read(ref _oldestReadable);
        if (await IsReadableAsync(lastResult, cancel))
        {
            return new(lastResult);
        }

        var compacted = lastResult;
        var readable = (await store.ReadNewestCommitAsync(cancel)).ReadAt.Value;
        while (readable - compacted > 1)
        {
            var middle = compacted + ((readable - compacted) / 2);
            if (await IsReadableAsync(middle, cancel))
            {
                readable = middle;
            }
            else
            {
                compacted = middle;
            }
        }
        Volatile.Write(ref _oldestReadable, readable);
        return new(readable);
    }

    private async Task<bool> IsReadableAsync(long revision, CancellationToken cancel)
    {
        try
        {
            await store.Etcd.ReadAsync((records, options) => records.RangeAsync(new() { Key = store.Keys.CommitMarker, Revision = revision }, options), cancel);
            return true;
        }
        catch (RpcException failed) when (EtcdErrors.IsOutsideHistory(failed))
        {
            return false;
        }
    }
}
