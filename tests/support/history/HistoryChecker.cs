namespace Strongroom.HsmHost.Consistency;

/// <summary>
/// Decides whether HSMs have answered as a single one could have. Changes, searches and "the key does not exist" must fit the moment of their call. A read or a
/// signature may be as old as revocation-within,
/// but not older than anything that its client has seen before, at whichever HSM.
/// </summary>
internal static class HistoryChecker
{
    /// <returns>Null if the history is valid, else the calls of a key that no order explains.</returns>
    public static string? Judge(IReadOnlyCollection<Call> calls, TimeSpan revocationWithin)
    {
        var since = OldestView(calls, revocationWithin);
        return calls
            .GroupBy(call => call.Key)
            .Select(key => new KeyHistory([.. key.OrderBy(call => call.Began)], since).Judge())
            .FirstOrDefault(judgement => judgement is not null);
    }

    // For each call the earliest moment whose state of the cluster it may show.
    private static Dictionary<Call, TimeSpan> OldestView(IReadOnlyCollection<Call> calls, TimeSpan revocationWithin)
    {
        var writers = calls.Where(call => call.Writes && call.Deed != Deed.Delete).ToDictionary(call => (call.Key, call.Value));
        var since = new Dictionary<Call, TimeSpan>(ReferenceEqualityComparer.Instance);
        foreach (var client in calls.GroupBy(call => call.Client))
        {
            var seen = TimeSpan.Zero;
            foreach (var call in client.OrderBy(call => call.Began))
            {
                var mayBeOld = call is { Deed: Deed.Read or Deed.Sign, Ending: Ending.Done } or { Deed: Deed.Use };
                since[call] = mayBeOld ? Later(seen, call.Began - revocationWithin) : call.Began;

                // The state that a call shows was committed after the start of that call, or of the call that wrote the value.
                seen = call switch
                {
                    { Ending: Ending.Unknown } or { Deed: Deed.Sign, Ending: Ending.Done } or { Deed: Deed.Use } => seen,
                    { Deed: Deed.Read, Ending: Ending.Done } => writers.TryGetValue((call.Key, call.Value), out var writer) ? Later(seen, writer.Began) : seen,
                    _ => call.Began,
                };
            }
        }

        return since;
    }

    private static TimeSpan Later(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
