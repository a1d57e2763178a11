using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Strongroom.HsmHost.Protocol;

/// <summary>
/// Runs slow work with private keys, on one thread for each core. So the reading loops stay free for quick requests and pings, and one
/// connection can use all cores. Each key of each instance has its own queue, and the queues take turns. So a request waits for at most one
/// request of each other queue, however long these queues are.
/// </summary>
internal sealed class ComputePool
{
    private static readonly Lazy<ComputePool> LazyKeyPairs = new(() => new(Math.Max(1, Environment.ProcessorCount - 1)));

    // Guards the fields below, and wakes idle threads.
    private readonly object _gate = new();
    private readonly Dictionary<(object Owner, ulong Key), Queue<Action>> _queues = [];
    private readonly Queue<(object Owner, ulong Key)> _turns = new();

    public ComputePool(int threads)
    {
        for (var i = 0; i < threads; i++)
        {
            new Thread(Serve) { IsBackground = true, Name = "compute" }.UnsafeStart();
        }
    }

    /// <summary>The pool of this process. The number of cores respects the quota of a container.</summary>
    public static ComputePool Shared { get; } = new(Environment.ProcessorCount);

    /// <summary>The pool for RSA key pairs, which take seconds each. It leaves one core to the uses of keys.</summary>
    public static ComputePool KeyPairs => LazyKeyPairs.Value;

    /// <summary>Await this to continue on a thread of this pool. A later await can leave the pool again.</summary>
    public Turn WaitForTurn(object owner, ulong key) => new(this, (owner, key));

    private void Add((object Owner, ulong Key) queueId, Action work)
    {
        lock (_gate)
        {
            if (!_queues.TryGetValue(queueId, out var queue))
            {
                queue = new();
                _queues.Add(queueId, queue);
                _turns.Enqueue(queueId);
            }

            queue.Enqueue(work);
            Monitor.Pulse(_gate);
        }
    }

    private Action Take()
    {
        lock (_gate)
        {
            (object Owner, ulong Key) queueId;
            while (!_turns.TryDequeue(out queueId))
            {
                Monitor.Wait(_gate);
            }

            var queue = _queues[queueId];
            if (queue.Count > 1) // A queue with more work goes to the back of the line.
            {
                _turns.Enqueue(queueId);
            }
            else
            {
                _queues.Remove(queueId);
            }

            return queue.Dequeue();
        }
    }

    private void Serve()
    {
        while (true)
        {
            var work = Take();
            work();
        }
    }

    /// <summary>An awaitable that never completes on the awaiting thread.</summary>
    [SuppressMessage("Performance", "CA1822", Justification = "The compiler needs instance members.")]
    internal readonly struct Turn(ComputePool pool, (object Owner, ulong Key) name) : INotifyCompletion
    {
        public bool IsCompleted => false;

        public Turn GetAwaiter() => this;

        public void OnCompleted(Action continuation) => pool.Add(name, continuation);

        public void GetResult() { }
    }
}
