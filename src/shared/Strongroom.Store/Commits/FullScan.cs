using System.Security.Cryptography;
using Strongroom.Store.Sealing;

namespace Strongroom.Store.Commits;

/// <summary>
/// Reads every record of a store at one revision, decrypts it, and compares number and sum of the records with the head.
/// In a large store, all cores decrypt one page while the next one is read.
/// </summary>
internal sealed class FullScan(IStore store, RecordVault vault, IRecordConsumer consumer)
{
    private const int Attempts = 5;
    private const int RecordsPerChunk = 32;
    private const int BufferedRecords = 256;
    private const int UsualRecordLength = 1536;

    // Damaged records are removed in one transaction, together with other changes.
    private const int MaxDamaged = 100;

    // The records that can't be decrypted, if the scan continues without them. Null: the scan ends at the first such record. Used by the scanning thread.
    private List<StoredRecord>? _damaged;

    // The results for the records of the current page.
    private (RecordChange Change, ContentSum Tag)[] _opened = [];

    /// <summary>What a scan found.</summary>
    /// <param name="Damaged">As <see cref="Anchors.Acceptance.Damaged"/>. The index contains these records, with the remainder of the head's sum as their
    /// share, so that they can be deleted like others.</param>
    internal sealed record Result(RecordIndex Index, VerifiedHead Head, Revision At, Revision Compacted, string Damaged);

    /// <summary>Smaller stores use one core, which takes up to a second but less processor time.</summary>
    public ulong MinRecordsForAllCores { get; init; } = 100_000;

    /// <summary>Makes the scan continue when it finds damaged records whose loss is acceptable.</summary>
    public FullScan TolerateDamage()
    {
        _damaged = [];
        return this;
    }

    /// <param name="delivered">The records that the consumer already has. The scan reports only differences, and reports missing records as
    /// deleted. It changes this index.</param>
    /// <param name="deliver">Receives the differences, page by page, before the sum of all records is verified.</param>
    /// <exception cref="StoreDamagedException">A record or the sum of all records is wrong.</exception>
    public async Task<Result> RunAsync(RecordIndex delivered, Action<List<RecordChange>, HeadPosition> deliver, CancellationToken cancel)
    {
        var index = delivered.Count == 0 ? delivered : new RecordIndex(); // At the first scan, one index serves as both.
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            if (await Task.Run(() => TryRunAsync(index, delivered, deliver, cancel), cancel) is { } result)
            {
                return result;
            }
            index = new RecordIndex();
        }
        throw new StoreException($"The store's history was compacted {Attempts} times while it was being read: the store must keep its history for longer.");
    }

    /// <exception cref="StoreDamagedException">There is no head, or it can't be decrypted.</exception>
    public static async Task<(VerifiedHead Head, Revision At)> ReadHeadAsync(IStore store, RecordVault vault, CancellationToken cancel)
    {
        var page = await store.ReadAsync(new(Head.Path, Limit: 1), cancel);
        return page.Records is [{ Path: Head.Path } record]
            ? (vault.OpenHead(record.Value, record.Modified), page.At)
            : throw new StoreDamagedException("the head", $"the store, at its revision {page.At}, has none");
    }

    // Scans once. Returns null if the store has compacted the scan's revision meanwhile.
    private async Task<Result?> TryRunAsync(
        RecordIndex index,
        RecordIndex delivered,
        Action<List<RecordChange>, HeadPosition> deliver,
        CancellationToken cancel
    )
    {
        var (head, at) = await ReadHeadAsync(store, vault, cancel);
        _damaged?.Clear();

        // Two buffers alternate, so that the next page is read while the current one is decrypted.
        var bufferLength = (int)Math.Min(head.Head.Records, BufferedRecords) * UsualRecordLength;
        byte[][] buffers = [new byte[bufferLength], new byte[bufferLength]];
        var pages = 0;
        var reading = ReadAsync(after: null);
        ReadPage page;
        do
        {
            page = await reading;
            if (page.Records is null)
            {
                return null;
            }
            if (page.Next is not null)
            {
                reading = ReadAsync(page.Next);
            }
            IndexPage(page.Records, head.Head, index, delivered, Deliver);
        } while (page.Next is not null);

        var damaged = _damaged ?? [];
        AddDamagedToIndex(damaged, head.Head, index);
        VerifySumAndCount(head.Head, index);
        ReportDeleted(index, delivered, Deliver);
        return new(index, head, at, page.Compacted, string.Join('\n', damaged.Select(DescribeDamaged)));

        void Deliver(List<RecordChange> changes) => deliver(changes, head.Position);

        Task<ReadPage> ReadAsync(string? after)
        {
            var request = new ReadRequest(Prefix: "", at, after, store.RecordsPerScanPage) { Buffer = buffers[pages++ % 2] };
            return head.Head.Records < MinRecordsForAllCores
                ? store.ReadAsync(request, cancel).AsTask()
                : Task.Run(() => store.ReadAsync(request, cancel).AsTask(), cancel);
        }
    }

    // Decrypts a page, adds its records to the index, and delivers those that the consumer does not have yet.
    private void IndexPage(IReadOnlyList<StoredRecord> records, Head head, RecordIndex index, RecordIndex delivered, Action<List<RecordChange>> deliver)
    {
        var isFirstScan = delivered == index; // The first scan passes the same object for both parameters.
        var changes = new List<RecordChange>(records.Count);
        OpenAll(records, head);
        for (var i = 0; i < records.Count; i++)
        {
            var record = records[i];
            if (record.Path == Head.Path)
            {
                continue;
            }

            var (change, tag) = _opened[i];
            if (change.Content is null) // the record is damaged
            {
                _damaged!.Add(record with { Value = record.Value.ToArray() });
                continue;
            }

            var entry = new IndexEntry(record.Modified, change.Version, tag, change.Epoch);
            var isNewToConsumer = isFirstScan || delivered.Find(record.Path)?.Tag != tag;
            if (isNewToConsumer)
            {
                delivered.Put(record.Path, entry);
                changes.Add(change);
            }
            if (!isFirstScan)
            {
                index.Put(record.Path, entry);
            }
        }
        if (changes.Count > 0)
        {
            deliver(changes);
        }
    }

    // Decrypts the records into _opened. Tries all of them before it throws, so that the error can count the failures.
    private void OpenAll(IReadOnlyList<StoredRecord> records, Head head)
    {
        Array.Resize(ref _opened, Math.Max(_opened.Length, records.Count));
        var faultOfRecord = new StoreException?[records.Count];
        if (head.Records < MinRecordsForAllCores)
        {
            OpenRange(0, records.Count);
        }
        else
        {
            var chunks = (records.Count + RecordsPerChunk - 1) / RecordsPerChunk;
            Parallel.For(0, chunks, chunk => OpenRange(chunk * RecordsPerChunk, RecordsPerChunk));
        }

        var faults = faultOfRecord.OfType<StoreException>().ToList();
        if (faults is [var first, ..])
        {
            throw faults.Count == 1
                ? first
                : new StoreDamagedException("the store", $"{faults.Count} records were changed or damaged; the first one: {first.Message}", first);
        }

        void OpenRange(int from, int count)
        {
            using var contexts = new ReusedContexts();
            for (var i = from; i < Math.Min(records.Count, from + count); i++)
            {
                try
                {
                    _opened[i] = records[i].Path == Head.Path ? default : Open(records[i], head.Position, contexts);
                }
                catch (StoreException fault)
                {
                    faultOfRecord[i] = fault;
                }
            }
        }
    }

    // Decrypts a record. Returns a change with null content if the record is damaged and its loss is acceptable.
    private (RecordChange Change, ContentSum Tag) Open(StoredRecord record, HeadPosition head, ReusedContexts contexts)
    {
        ReadOnlyMemory<byte> content;
        SealedRecord opened;
        ContentSum tag;
        try
        {
            (content, opened, tag) = vault.Open(record.Path, record.Value, contexts);
        }
        catch (StoreDamagedException broken) when (_damaged is not null && IsDamage(broken.InnerException, head) && consumer.CanLose(record.Path))
        {
            return (RecordChange.WithoutContent(record.Path), Tag: default);
        }
        content = consumer.NeedsContent ? content.ToArray() : content;
        var change = Preparation.Decode(consumer, record.Path, opened.Epoch, opened.Version, content);
        return (consumer.NeedsContent ? change : change with { Content = ReadOnlyMemory<byte>.Empty }, tag);
    }

    // A record can't have a later epoch than the head. If an earlier epoch's key is missing, the record may be intact.
    private static bool IsDamage(Exception? cause, HeadPosition head) =>
        cause is FormatException || (cause is UnknownEpochException unknown && unknown.Epoch > head.Epoch);

    private static string DescribeDamaged(StoredRecord record) => $"{record.Path} {Convert.ToHexStringLower(SHA256.HashData(record.Value.Span))}";

    // The tags of damaged records are unknown. So the first damaged record gets the tag that makes the index's sum
    // equal the head's, and the others get 0.
    private static void AddDamagedToIndex(List<StoredRecord> damaged, Head head, RecordIndex index)
    {
        if (damaged.Count > MaxDamaged)
        {
            throw new StoreDamagedException("the store", $"{damaged.Count} records are not as they were written; the first of them is '{damaged[0].Path}'");
        }
        if (damaged.Count > 0 && (ulong)(index.Count + damaged.Count) != head.Records)
        {
            throw new StoreDamagedException(
                "the store",
                $"'{damaged[0].Path}' was changed, and there are {index.Count + damaged.Count} records instead of the {head.Records} that the head at {head.Position} counts"
            );
        }
        foreach (var record in damaged)
        {
            index.Put(record.Path, new IndexEntry(record.Modified, Version: 0, head.Sum - index.Sum, head.Position.Epoch));
        }
    }

    // Each record is already known to be authentic. A wrong sum means that some are missing, outdated or extra.
    // The sum does not tell which ones.
    internal static void VerifySumAndCount(Head head, RecordIndex index)
    {
        if (index.Sum == head.Sum && (ulong)index.Count == head.Records)
        {
            return;
        }
        var newer = index.Paths.FirstOrDefault(path => index.Find(path)!.Value.Version > head.Position.Sequence);
        if (newer is not null)
        {
            var found = $"record '{newer}' is newer than the head at {head.Position}: the head was replaced with an older one";
            throw new StoreDamagedException("the store", found);
        }
        var surplus = index.Count - (long)head.Records;
        throw new StoreDamagedException(
            "the store",
            surplus switch
            {
                < 0 => $"{-surplus} of the {head.Records} records that the head at {head.Position} counts are missing",
                > 0 => $"there are {surplus} more records than the {head.Records} that the head at {head.Position} counts: deleted records were restored",
                _ =>
                    $"the number of records is right, but their sum differs from the head at {head.Position}: at least one record was replaced with an older version, or one is missing and a deleted one was restored",
            }
        );
    }

    private static void ReportDeleted(RecordIndex index, RecordIndex delivered, Action<List<RecordChange>> deliver)
    {
        if (ReferenceEquals(index, delivered))
        {
            return; // The consumer had no records before this scan.
        }
        var deleted = delivered.Paths.Where(path => index.Find(path) is null).Select(RecordChange.WithoutContent).ToList();
        if (deleted.Count > 0)
        {
            deliver(deleted);
        }
    }
}
