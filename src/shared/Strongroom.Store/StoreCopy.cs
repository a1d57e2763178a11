using Strongroom.Store.Commits;
using Strongroom.Store.Sealing;

namespace Strongroom.Store;

/// <summary>Copies a store without decrypting it: reads a running store at one revision, and fills an empty store.</summary>
public static class StoreCopy
{
    private const int RecordsAtOnce = 256;

    /// <summary>Reads all records, including the head, at one revision. Other processes can write meanwhile.</summary>
    /// <exception cref="StoreException">The revision was compacted during the copy. Start again.</exception>
    public static async Task ReadAsync(IStore store, Func<IReadOnlyList<StoredRecord>, Task> take, CancellationToken cancel)
    {
        var page = await store.ReadAsync(new(Prefix: "", Limit: RecordsAtOnce), cancel);
        var at = page.At;
        while (true)
        {
            var records = page.Records
                ?? throw new StoreException("The store's history was compacted while it was being copied: the store must keep its history for longer.");
            await take(records);
            if (page.Next is null)
            {
                return;
            }

            page = await store.ReadAsync(new(Prefix: "", at, page.Next, RecordsAtOnce), cancel);
        }
    }

    /// <summary>Counts the records that an interrupted <see cref="WriteAsync"/> has written. Returns null if the store contains anything else.</summary>
    /// <param name="ignored">The path of a record that is not a part of the copy.</param>
    public static async Task<int?> CountWrittenAsync(
        IStore store,
        IAsyncEnumerable<IReadOnlyList<StoredRecord>> pages,
        string ignored,
        CancellationToken cancel
    )
    {
        await using var expected = pages.SelectMany(page => page).GetAsyncEnumerator(cancel);
        int? count = 0;
        await ReadAsync(
            store,
            async page =>
            {
                foreach (var record in page.Where(record => record.Path != ignored))
                {
                    var isExpected = await expected.MoveNextAsync() && IsSame(expected.Current, record);
                    count = isExpected && count is not null ? count + 1 : null;
                }
            },
            cancel
        );
        return count;

        static bool IsSame(StoredRecord left, StoredRecord right) => left.Path == right.Path && left.Value.Span.SequenceEqual(right.Value.Span);
    }

    /// <summary>Writes records that the store does not have yet.</summary>
    /// <exception cref="StoreException">The store has records already, or did not answer.</exception>
    public static async Task WriteAsync(IStore store, IAsyncEnumerable<IReadOnlyList<StoredRecord>> pages, CancellationToken cancel)
    {
        var lastRevision = Revision.None;
        await foreach (var page in pages.WithCancellation(cancel))
        {
            var taken = 0;
            while (taken < page.Count)
            {
                var operations = FillTransaction(page.Skip(taken));
                taken += operations.Count;

                // Requiring that the paths don't exist keeps another cluster's records from being overwritten.
                var areAbsent = operations.Select(put => new StoreCompare(put.Path, Revision.None));
                var outcome = await store.CommitAsync(new([.. areAbsent], operations), cancel);
                if (outcome.Status != CommitStatus.Committed)
                {
                    throw new StoreException("The target store already has records, or did not answer.");
                }

                lastRevision = outcome.Revision;
            }
        }

        if (lastRevision != Revision.None)
        {
            await store.CompactAsync(lastRevision, cancel);
        }
    }

    /// <summary>Decrypts every record of a copy, and compares their number and sum with the head.</summary>
    /// <exception cref="StoreDamagedException">The copy differs from what was in the store.</exception>
    public static Task<BackedUpStore> VerifyAsync(IAsyncEnumerable<IReadOnlyList<StoredRecord>> pages, ClusterKeys keys, CancellationToken cancel) =>
        VerifyAsync(pages, keys, (_, _) => { }, cancel);

    /// <summary>Verifies a copy in the same way, and passes the path and content of each record to <paramref name="check"/>.</summary>
    public static async Task<BackedUpStore> VerifyAsync(
        IAsyncEnumerable<IReadOnlyList<StoredRecord>> pages,
        ClusterKeys keys,
        Action<string, byte[]> check,
        CancellationToken cancel
    )
    {
        using var vault = new RecordVault(keys);
        var sum = default(ContentSum);
        var records = 0UL;
        VerifiedHead? head = null;
        await foreach (var page in pages.WithCancellation(cancel))
        {
            foreach (var record in page)
            {
                if (record.Path == Head.Path)
                {
                    head = vault.OpenHead(record.Value, record.Modified);
                    continue;
                }

                var (opened, tag) = vault.Open(record.Path, record.Value);
                check(record.Path, opened.Content);
                sum += tag;
                records++;
            }
        }

        if (head is null)
        {
            throw new StoreDamagedException("the copy", "it has no head");
        }

        if (head.Head.Records != records)
        {
            throw new StoreDamagedException("the copy", $"it has {records} records, but the head at {head.Position} counts {head.Head.Records}");
        }

        return head.Head.Sum == sum
            ? new(head.Position, records)
            : throw new StoreDamagedException("the copy", $"a record is another version than the one in the head at {head.Position}");
    }

    // Returns puts for as many of the records as fit into one transaction, but at least one.
    private static List<StoreOperation> FillTransaction(IEnumerable<StoredRecord> records)
    {
        List<StoreOperation> puts = [];
        var bytes = 0L;
        foreach (var record in records.Take(StoreLimits.Operations))
        {
            bytes += record.Path.Length + record.Value.Length;
            if (puts.Count > 0 && bytes > StoreLimits.TransactionBytes)
            {
                break;
            }

            puts.Add(StoreOperation.Put(record.Path, record.Value));
        }

        return puts;
    }
}
