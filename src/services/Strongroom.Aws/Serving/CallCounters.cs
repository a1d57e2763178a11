using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;
using Strongroom.Metrics;

namespace Strongroom.Aws.Serving;

/// <summary>Counts the calls of all servers of a process by API, operation and result, and how long they took.</summary>
public sealed class CallCounters
{
    private readonly ConcurrentDictionary<(string Api, string Operation), Cell> _cells = new();
    private readonly ConcurrentDictionary<(string Api, string Operation, string Code), Tally> _errors = new();
    private readonly ConcurrentDictionary<string, ListenerLoad> _listeners = new();

    /// <summary>The listeners that have served since the process started.</summary>
    public IEnumerable<ListenerLoad> Listeners => _listeners.Values.OrderBy(listener => listener.Name, StringComparer.Ordinal);

    public long Errors => _errors.Values.Sum(tally => (long)tally.Count);

    /// <summary>Adds a listener. If its name is known, returns the earlier one, so that its counters continue.</summary>
    public ListenerLoad AddListener(ListenerLoad listener) => _listeners.GetOrAdd(listener.Name, listener);

    public IEnumerable<Counter> Read()
    {
        foreach (var ((api, operation), cell) in _cells)
        {
            (string, Tally)[] results = [("ok", cell.Done), ("refused", cell.Refused), ("failed", cell.Failed), ("left", cell.Left)];
            foreach (var (result, tally) in results)
            {
                yield return new Counter($"strongroom_calls_total{{{Labels(api, operation)},result=\"{result}\"}}", tally.Count);
            }
        }

        foreach (var ((api, operation, code), tally) in _errors)
        {
            yield return new Counter($"strongroom_call_errors_total{{{Labels(api, operation)},code=\"{code}\"}}", tally.Count);
        }
    }

    public IEnumerable<Histogram> ReadLatencies() =>
        _cells.Select(cell => cell.Value.Latencies.Read("strongroom_call_seconds", Labels(cell.Key.Api, cell.Key.Operation)));

    internal void Count(ServedCall call, HttpContext http)
    {
        var isOwnFault = http.Response.StatusCode >= StatusCodes.Status500InternalServerError;
        var hasClientLeft = !http.Response.HasStarted && http.RequestAborted.IsCancellationRequested;
        Count(call, isOwnFault, hasClientLeft);
    }

    public void Count(ServedCall call, bool isOwnFault, bool hasClientLeft = false)
    {
        var cell = _cells.GetOrAdd((call.Api, call.Operation), static _ => new Cell());
        cell.Latencies.Observe(call.Began);
        if (hasClientLeft)
        {
            cell.Left.Increment();
        }
        else if (call.Error is null)
        {
            cell.Done.Increment();
        }
        else
        {
            (isOwnFault ? cell.Failed : cell.Refused).Increment();
            _errors.GetOrAdd((call.Api, call.Operation, call.Error), static _ => new Tally()).Increment();
        }
    }

    private static string Labels(string api, string operation) => $"api=\"{api}\",operation=\"{operation}\"";

    private sealed class Cell
    {
        public Tally Done { get; } = new();

        /// <summary>By the client's fault, or for lack of permission.</summary>
        public Tally Refused { get; } = new();

        /// <summary>By the server's fault.</summary>
        public Tally Failed { get; } = new();

        /// <summary>The client did not wait for the answer.</summary>
        public Tally Left { get; } = new();

        public Latencies Latencies { get; } = new(Buckets.OfCalls);
    }

    private sealed class Tally
    {
        private ulong _count;

        public ulong Count => Interlocked.Read(ref _count);

        public void Increment() => Interlocked.Increment(ref _count);
    }
}
