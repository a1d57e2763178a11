using System.Globalization;

namespace Strongroom.WebConsole.Activity;

/// <summary>Selects gaps from an answer of LookupEvents, for pages that show only a part of its events.</summary>
internal static class CallGaps
{
    /// <summary>Returns the texts of the gaps that can hide an accepted change after a time.</summary>
    public static IEnumerable<string> ListHidingChanges(JsonNode? found, DateTimeOffset since) =>
        from gap in found.Items("Uncovered")
        let until = gap.Text("until")
        where gap.Text("cause") != "uses-deleted" && (until.Length == 0 || DateTimeOffset.Parse(until, CultureInfo.InvariantCulture) >= since)
        select gap.Text("text");
}
