using System.Globalization;

namespace Strongroom.WebConsole.Activity;

/// <summary>Selects gaps from an answer of LookupEvents, for pages that show only a part of its events.</summary>
internal static class CallGaps
{
    /// <summary>Describes the log's gaps in which a change may have happened after <paramref name="since"/>.</summary>
    public static IEnumerable<string> ListHidingChanges(JsonNode? found, DateTimeOffset since) =>
        from gap in found.Items("Uncovered")
        let until = gap.Text("until")
        where gap.Text("cause") != "uses-deleted" && (until.Length == 0 || DateTimeOffset.Parse(until, CultureInfo.InvariantCulture) >= since)
        select gap.Text("text");
}
