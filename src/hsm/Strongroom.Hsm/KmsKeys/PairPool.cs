using System.Collections.Concurrent;
using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.KmsKeys;

/// <summary>
/// RSA key pairs that were generated in advance, because generating one takes from tenths of a second to several seconds. After the first
/// request for a size, pairs of this size are kept ready. Each pair is used only once.
/// </summary>
internal sealed class PairPool(Func<KeySpec, KeyMaterial> generate) : IDisposable
{
    private const int PairsInStock = 4;
    private const int PauseMilliseconds = 20;

    private readonly ConcurrentDictionary<string, ConcurrentQueue<KeyMaterial>> _ready = new();

    // 1 while a thread generates pairs. There is at most one such thread, so that other work can continue.
    private int _filling;
    private volatile bool _isClosed;

    // That thread pauses while callers generate their own pairs. Together, they would leave no core to the uses of keys.
    private int _waitingCallers;

    public PairPool()
        : this(spec => spec.Generate()) { }

    /// <summary>Returns a new key pair. The caller must dispose it.</summary>
    public KeyMaterial Take(KeySpec spec)
    {
        if (spec.Type != KeyType.Rsa)
        {
            return generate(spec);
        }

        ConcurrentQueue<KeyMaterial> ready = _ready.GetOrAdd(spec.Name, _ => new ConcurrentQueue<KeyMaterial>());
        KeyMaterial pair = ready.TryDequeue(out KeyMaterial? stocked) ? stocked : GenerateForCaller(spec);
        if (Interlocked.Exchange(ref _filling, 1) == 0) // only one thread refills the stock
        {
            new Thread(Fill) { IsBackground = true, Name = "RSA pairs" }.Start();
        }

        return pair;
    }

    public int CountOf(string spec) => _ready.TryGetValue(spec, out ConcurrentQueue<KeyMaterial>? ready) ? ready.Count : 0;

    public void Dispose()
    {
        _isClosed = true;
        foreach (ConcurrentQueue<KeyMaterial> ready in _ready.Values)
        {
            while (ready.TryDequeue(out KeyMaterial? pair))
            {
                pair.Dispose();
            }
        }
    }

    private KeyMaterial GenerateForCaller(KeySpec spec)
    {
        Interlocked.Increment(ref _waitingCallers);
        try
        {
            return generate(spec);
        }
        finally
        {
            Interlocked.Decrement(ref _waitingCallers);
        }
    }

    private void Fill()
    {
        // While _filling is 1, Take starts no thread. A pair that is taken just before the reset would not be replaced,
        // so the outer loop checks the stock once more after the reset.
        do
        {
            try
            {
                while (FindSpecInShortSupply() is { } name)
                {
                    Thread.Sleep(PauseMilliseconds);
                    if (Volatile.Read(ref _waitingCallers) > 0)
                    {
                        continue; // leaves the cores to the callers that generate their own pairs
                    }

                    _ready[name].Enqueue(generate(KeySpec.Find(name)!));
                    if (_isClosed)
                    {
                        Dispose(); // the pool was closed while this pair was generated
                    }
                }
            }
            catch (CryptoException)
            {
                // For example, the memory for keys is full. The next request for a pair reports this, or starts another thread.
                Volatile.Write(ref _filling, 0);
                return;
            }

            Volatile.Write(ref _filling, 0);
        } while (FindSpecInShortSupply() is not null && Interlocked.Exchange(ref _filling, 1) == 0);
    }

    // Returns the name of a spec with too few pairs in stock. Null if there is none, or the pool is closed.
    private string? FindSpecInShortSupply() => _isClosed ? null : _ready.FirstOrDefault(stock => stock.Value.Count < PairsInStock).Key;
}
