using System.Text.RegularExpressions;
using Strongroom.Audit;

namespace Strongroom.AuditClient;

/// <summary>Decides whether destructions and changes that name no label can hide a key from a search by label.</summary>
/// <remarks>Since release 0.11, HSMs log the label of every stored key. So if such an HSM names none, the event is about another kind of object.</remarks>
internal static partial class UnlabelledEvents
{
    private static readonly Version FirstWithLabels = new(0, 11);

    /// <summary>Returns a gap for each HSM that may have left out a key's label.</summary>
    /// <param name="starts">The Start events of all HSMs, oldest first.</param>
    public static IEnumerable<LogGap> FindGaps(List<AuditEntry> unlabelled, List<AuditEntry> starts) =>
        from entry in unlabelled
        where !LogsLabels(starts.FindLast(start => start.Log.Hsm == entry.Log.Hsm && start.Event.Time <= entry.Event.Time))
        group entry.Event.Time by entry.Log.Hsm into times
        let until = times.Max()
        select new LogGap(
            times.Key,
            GapCause.Lost,
            $"Until {until:u}, {times.Key} has logged destroyed or changed objects without their labels. If one had this label, search for its reference."
        )
        {
            Until = until,
        };

    // Without the Start event, the HSM's version is unknown.
    private static bool LogsLabels(AuditEntry? start) =>
        Version.TryParse(VersionInStart().Match(start?.Event.Detail ?? "").Groups[1].Value, out var version) && version >= FirstWithLabels;

    [GeneratedRegex(@"^version (\d+\.\d+)")]
    private static partial Regex VersionInStart();
}
