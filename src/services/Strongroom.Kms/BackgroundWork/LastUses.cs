using System.Collections.Concurrent;

namespace Strongroom.Kms.BackgroundWork;

/// <summary>
/// The last use of each key. The uses are written together once a minute, because a key can be used thousands of times per second. If
/// a server is killed, the uses of that minute are lost.
/// </summary>
internal sealed class LastUses(TimeProvider time)
{
    // This many uses, with their paths, fit into one commit.
    private const int Together = 100;
    private readonly ConcurrentDictionary<KeyName, LastUse> _unwritten = new();

    public void Note(AwsCall call, KnownKey key) => _unwritten[key.Record.Name] = new LastUse(call.Operation, time.GetUtcNow(), call.RequestId, call.RequestId);

    public LastUse? Of(KmsState state, KeyName key) => _unwritten.GetValueOrDefault(key) ?? state.LastUseOf(key);

    public void Forget() => _unwritten.Clear();

    public async Task WriteAsync(RecordStore store, CancellationToken cancel)
    {
        foreach (var some in _unwritten.ToArray().Chunk(Together))
        {
            await store.ChangeAsync(
                set =>
                {
                    foreach (var (key, use) in some.Where(use => set.State.Key(use.Key) is not null))
                    {
                        set.Put(key, use);
                    }

                    return true;
                },
                cancel
            );
            foreach (var use in some)
            {
                _unwritten.TryRemove(use);
            }
        }
    }
}
