using Strongroom.Files;
using Strongroom.HsmHost.Lifecycle;
using Strongroom.Store;
using Strongroom.Store.Etcd;
using Strongroom.Store.Sqlite;

namespace Strongroom.HsmHost.Clusters;

/// <summary>The store that <c>hsm.json</c> names. Only this class knows which types of stores exist.</summary>
/// <param name="location">The value of the field <c>store</c>.</param>
/// <param name="membersFile">A file with the current members of etcd. Null: there is no such file.</param>
internal sealed class StoreLocation(string location, string? membersFile = null)
{
    private readonly IStoreKind _kind = Array.Find<IStoreKind>([new SqliteStoreKind(), new EtcdStoreKind(membersFile)], kind => kind.Handles(location))
        ?? throw new StateException(
            $"this version can't open the store {location}: it takes the path of a SQLite database, or etcd://… (docs/reference/configuration.md)"
        );

    /// <summary>Uses the store of an HSM's own cluster.</summary>
    public StoreLocation(StateDirectory state)
        : this(state.Hsm.Store, state.File(FollowedAddresses.EtcdFileName)) { }

    public async Task<bool> ExistsAsync(CancellationToken cancel) => await _kind.ExistsAsync(location, cancel);

    /// <summary>The location as it is shown in messages.</summary>
    public string Name => location.Split('?')[0];

    /// <summary>The command with which an administrator can remove the store.</summary>
    public string RemovalCommand => _kind.DescribeRemoval(location);

    /// <summary>The folder in which the store needs disk space. Null if it is not on this machine.</summary>
    public string? Folder => _kind.Folder(location);

    /// <summary>Opens the store. Creates an empty one first, unless an interrupted attempt has done so.</summary>
    public async Task<IStore> OpenOrCreateAsync(CancellationToken cancel)
    {
        if (!await ExistsAsync(cancel))
        {
            await _kind.CreateAsync(location, cancel);
        }

        return await _kind.OpenAsync(location, cancel);
    }

    /// <summary>Creates the store with the records of a backup, or continues an interrupted attempt. It never overwrites a record.</summary>
    /// <param name="claim">Keeps other HSMs' restores out. Null for a KMS store: the cluster's claim covers it.</param>
    public async Task FillAsync(Func<IAsyncEnumerable<IReadOnlyList<StoredRecord>>> readPages, RestoreClaim? claim, CancellationToken cancel)
    {
        await using var store = await OpenOrCreateAsync(cancel);
        var written = await StoreCopy.CountWrittenAsync(store, readPages(), RestoreClaim.Path, cancel)
            ?? throw new StateException(
                $"the store at {Name} has records that are not in this backup. If they are from an interrupted restore of another backup, remove it ({RemovalCommand}) and try again. If not, it belongs to another cluster"
            );
        if (claim is not null && !await claim.TryTakeAsync(store, cancel))
        {
            throw new StateException(
                $"another HSM has begun a restore into the store at {Name}. Finish the restore there. If that HSM is gone, remove the store ({RemovalCommand}) and try again"
            );
        }

        var missingRecords = readPages().SelectMany(page => page).Skip(written);
        await StoreCopy.WriteAsync(store, missingRecords.Chunk(StoreLimits.Operations), cancel);
        await (claim?.EndAsync(store, cancel) ?? Task.CompletedTask);
    }

    /// <summary>Clears this store for a restore: moves its records away, unless they come from the backup.</summary>
    /// <param name="onCopied">Called when all records are copied, before the first is removed.</param>
    public async Task MoveForeignRecordsAsync(
        Func<IAsyncEnumerable<IReadOnlyList<StoredRecord>>> readBackupPages,
        StoreLocation destination,
        Action onCopied,
        CancellationToken cancel
    )
    {
        await using var store = await OpenOrCreateAsync(cancel);
        if (await StoreCopy.CountWrittenAsync(store, readBackupPages(), RestoreClaim.Path, cancel) is not null)
        {
            return; // The store is empty, or has only the first records of this backup.
        }

        var moved = new List<StoreCompare>();
        await using (var copy = await destination.OpenOrCreateAsync(cancel))
        {
            await StoreCopy.ReadAsync(
                store,
                page =>
                {
                    moved.AddRange(page.Select(record => new StoreCompare(record.Path, record.Modified)));
                    return StoreCopy.WriteAsync(copy, AsyncEnumerable.Repeat(page, 1), cancel);
                },
                cancel
            );
        }

        onCopied();
        foreach (var chunk in moved.Chunk(StoreLimits.Operations))
        {
            var deletions = chunk.Select(record => StoreOperation.Delete(record.Path));
            var deleted = await store.CommitAsync(new(chunk, [.. deletions]), cancel); // Only if they are unchanged.
            if (deleted.Status != CommitStatus.Committed)
            {
                throw new StateException($"the store at {Name} did not answer, or a KMS server still writes to it. Stop that server, and try again");
            }
        }
    }

    public async Task<IStore> OpenAsync(CancellationToken cancel) => await _kind.OpenAsync(location, cancel);

    /// <summary>
    /// Throws if a new cluster's store already exists. An unreachable store causes only a refusal, and does not make
    /// the HSM fail, because nothing has changed yet.
    /// </summary>
    public async Task RequireAbsentAsync(string possibleCause, CancellationToken cancel)
    {
        if (await RefuseIfUnreachableAsync(ExistsAsync(cancel)))
        {
            throw new IdentityException(
                $"a store already exists at {Name}. If {possibleCause}, remove it ({RemovalCommand}) and try again. If not, it belongs to another cluster"
            );
        }
    }

    public static async Task<T> RefuseIfUnreachableAsync<T>(Task<T> reading)
    {
        try
        {
            return await reading;
        }
        catch (StoreAwayException away)
        {
            throw new NotNowException(away.Message);
        }
    }
}
