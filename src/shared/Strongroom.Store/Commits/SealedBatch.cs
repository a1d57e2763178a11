using Strongroom.Store.Sealing;

namespace Strongroom.Store.Commits;

/// <summary>The encrypted changes of one commit, with the new head.</summary>
internal sealed record SealedBatch(IReadOnlyList<SealedChange> Records, Head Head, HeadHash HeadHash, StoreTransaction Transaction)
{
    /// <summary>Bytes of a transaction that are reserved for the head and its path.</summary>
    public const int HeadBytes = 512 + Lineage.MaxLength;

    /// <summary>Maximum number of bytes that a change needs in a transaction.</summary>
    public static int Size(Change change) => change.Path.Length + (change.Content is { } content ? content.Length + SealedRecord.Overhead : 0);

    /// <summary>Encrypts the changes, and the head that follows the current one.</summary>
    public static SealedBatch Seal(IReadOnlyList<Change> changes, VerifiedStore state, RecordVault vault, IRecordConsumer consumer, CommitId id)
    {
        var current = state.Current;
        var position = new HeadPosition(vault.CurrentEpoch, Math.Max(current.Position.Sequence + 1, state.MinSequence));
        var sum = state.Index.Sum;
        var count = (ulong)state.Index.Count;
        var records = new List<SealedChange>(changes.Count);
        var compares = new List<StoreCompare>(changes.Count + 1) { new(Head.Path, current.Modified) };
        var operations = new List<StoreOperation>(changes.Count + 1);
        foreach (var change in changes)
        {
            var old = state.Index.Find(change.Path);
            sum -= old?.Tag ?? default;
            compares.Add(new(change.Path, old?.Modified ?? Revision.None));
            if (change.Content is { } content)
            {
                var epoch = change.Epoch ?? position.Epoch;
                var (bytes, tag) = vault.Seal(change.Path, epoch, position.Sequence, content.Span);
                sum += tag;
                count += old is null ? 1UL : 0;
                operations.Add(StoreOperation.Put(change.Path, bytes));
                records.Add(new(Preparation.Decode(consumer, change.Path, epoch, position.Sequence, content, change.Prepared), tag));
            }
            else
            {
                count -= 1;
                operations.Add(StoreOperation.Delete(change.Path));
                records.Add(new SealedChange(RecordChange.WithoutContent(change.Path), Tag: default));
            }
        }
        var head = new Head(position, current.Hash, id, sum, count) { Lineage = state.NextLineage(position, id) };
        var sealedHead = vault.SealHead(head);
        operations.Add(StoreOperation.Put(Head.Path, sealedHead));
        return new(records, head, HeadHash.Of(sealedHead), new StoreTransaction(compares, operations));
    }
}

/// <summary>One change of a batch, with its part of the sum in the head.</summary>
internal readonly record struct SealedChange(RecordChange Change, ContentSum Tag);
