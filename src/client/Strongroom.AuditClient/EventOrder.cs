using System.Runtime.CompilerServices;
using Strongroom.Audit;

namespace Strongroom.AuditClient;

/// <summary>Merges the logs of several HSMs by time. Each keeps its order, even if its clock was set back.</summary>
public static class EventOrder
{
    public static async IAsyncEnumerable<AuditEntry> MergeAsync(
        IEnumerable<IAsyncEnumerable<AuditEntry>> logs,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        var readers = logs.Select(log => log.GetAsyncEnumerator(cancel)).ToList();
        try
        {
            // Contains the next event of each log, sorted by time.
            var byTime = new PriorityQueue<IAsyncEnumerator<AuditEntry>, (DateTimeOffset, string)>();
            foreach (var log in readers)
            {
                await AdvanceAsync(byTime, log);
            }

            while (byTime.TryDequeue(out var earliest, out _))
            {
                yield return earliest.Current;
                await AdvanceAsync(byTime, earliest);
            }
        }
        finally
        {
            foreach (var log in readers)
            {
                await log.DisposeAsync();
            }
        }
    }

    private static async Task AdvanceAsync(PriorityQueue<IAsyncEnumerator<AuditEntry>, (DateTimeOffset, string)> byTime, IAsyncEnumerator<AuditEntry> log)
    {
        if (await log.MoveNextAsync())
        {
            byTime.Enqueue(log, (log.Current.Event.Time, log.Current.Log.Hsm));
        }
    }
}
