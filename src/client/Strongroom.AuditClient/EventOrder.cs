using System.Runtime.CompilerServices;
using Strongroom.Audit;

namespace Strongroom.AuditClient;

/// <summary>
/// Merges the events of several HSMs into one sequence, in the order of their time. The events of one HSM stay in the order of its log,
/// even if its clock was set back.
/// </summary>
public static class EventOrder
{
    public static async IAsyncEnumerable<AuditEntry> MergeAsync(
        IEnumerable<IAsyncEnumerable<AuditEntry>> logs,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        var open = logs.Select(log => log.GetAsyncEnumerator(cancel)).ToList();
        try
        {
            // Contains the next event of each log, sorted by time.
            var next = new PriorityQueue<IAsyncEnumerator<AuditEntry>, (DateTimeOffset, string)>();
            foreach (var log in open)
            {
                await AdvanceAsync(next, log);
            }

            while (next.TryDequeue(out var first, out _))
            {
                yield return first.Current;
                await AdvanceAsync(next, first);
            }
        }
        finally
        {
            foreach (var log in open)
            {
                await log.DisposeAsync();
            }
        }
    }

    private static async Task AdvanceAsync(PriorityQueue<IAsyncEnumerator<AuditEntry>, (DateTimeOffset, string)> next, IAsyncEnumerator<AuditEntry> log)
    {
        if (await log.MoveNextAsync())
        {
            next.Enqueue(log, (log.Current.Event.Time, log.Current.Log.Hsm));
        }
    }
}
