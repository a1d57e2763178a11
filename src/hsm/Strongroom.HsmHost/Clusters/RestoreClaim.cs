using System.Text;
using Strongroom.Store;
using Strongroom.Store.Heads;

namespace Strongroom.HsmHost.Clusters;

/// <summary>
/// Distinguishes an HSM's own interrupted restore from another HSM's restore of the same backup, whose records are identical. While the store is filled, an
/// extra record names the HSM. A complete store can't have that record, so a file in the state directory then has the revision of the store's head.
/// </summary>
internal sealed class RestoreClaim(string hsm, string file)
{
    public const string Path = "restoring";
    public const string Item = "restored-revision";

    /// <summary>Claims an empty store, or recognises this HSM's earlier claim.</summary>
    /// <returns>False if another HSM has claimed or filled the store.</returns>
    public async Task<bool> TryTakeAsync(IStore store, CancellationToken cancel)
    {
        var ownId = Encoding.UTF8.GetBytes(hsm);
        if (await FindAsync(store, Path, cancel) is { } claim)
        {
            return claim.Value.Span.SequenceEqual(ownId);
        }

        if (await FindAsync(store, Head.Path, cancel) is { } head)
        {
            // A restore has finished. If this HSM ran it, EndAsync has saved the head's revision in the local file.
            return File.Exists(file) && await File.ReadAllTextAsync(file, cancel) == head.Modified.ToString();
        }

        StoreCompare[] isEmpty = [new(Path, Revision.None), new(Head.Path, Revision.None)];
        await CommitAsync(store, new StoreTransaction(isEmpty, [StoreOperation.Put(Path, ownId)]), cancel);
        return true;
    }

    /// <summary>Removes the claim from a filled store. First saves the head's revision in a file, as proof of the claim.</summary>
    public async Task EndAsync(IStore store, CancellationToken cancel)
    {
        if (await FindAsync(store, Path, cancel) is { } claim && await FindAsync(store, Head.Path, cancel) is { } head)
        {
            StateFile.Write(file, Encoding.UTF8.GetBytes(head.Modified.ToString()));
            await CommitAsync(store, new StoreTransaction([new StoreCompare(Path, claim.Modified)], [StoreOperation.Delete(Path)]), cancel);
        }
    }

    // Returns the record at exactly this path, or null. The store reads by prefix, so the path is compared.
    private static async Task<StoredRecord?> FindAsync(IStore store, string path, CancellationToken cancel) =>
        (await store.ReadAsync(new(Prefix: path, Limit: 1), cancel)).Records is [var first] && first.Path == path ? first : null;

    private static async Task CommitAsync(IStore store, StoreTransaction transaction, CancellationToken cancel)
    {
        if ((await store.CommitAsync(transaction, cancel)).Status != CommitStatus.Committed)
        {
            throw new StoreException("Another HSM writes to the target store, or the store did not answer.");
        }
    }
}
