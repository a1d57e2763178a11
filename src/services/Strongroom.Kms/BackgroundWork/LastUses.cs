using System.Collections.Concurrent;

namespace Strongroom.Kms.BackgroundWork;

/// <summary>Keys' last uses. They are frequent, so they are written once a minute. A crash loses that minute.</summary>
internal sealed class LastUses(TimeProvider time)
{
    // This many uses, with their paths, fit into one commit.
    private const int UsesPerCommit = 100;
    private readonly ConcurrentDictionary<KeyName, LastUse> _unwritten = new();

    public void Add(AwsCall call, KnownKey key) => _unwritten[key.Record.Name] = new(call.Operation, time.GetUtcNow(), call.RequestId, Event: call.RequestId);

    public LastUse? FindLastUse(KmsState state, KeyName key) => _unwritten.GetValueOrDefault(key) ?? state.LastUseOf(key);

    public void DiscardUnwritten() => _unwritten.Clear();

    public async Task WriteAsync(RecordStore store, CancellationToken cancel)
    {
        foreach (var batch in _unwritten.ToArray().Chunk(UsesPerCommit))
        {
            await store.ChangeAsync(set => Put(set, batch), cancel);
            Array.ForEach(batch, use => _unwritten.TryRemove(use));
        }
    }

    private static void Put(ChangeSet set, KeyValuePair<KeyName, LastUse>[] batch)
    {
        foreach (var (key, use) in batch.Where(entry => set.State.Key(entry.Key) is not null))
        {
            set.Put(key, use);
        }
    }
}
