using System.Text.Json;
using System.Text.Json.Nodes;

namespace Strongroom.Trail;

/// <summary>The refusals of one caller that wait to be logged. Not thread-safe.</summary>
/// <remarks>
/// One event counts refusals with the same keys, operation and error, so searches find it. If too many kinds wait,
/// further kinds share one mixed event.
/// </remarks>
public sealed class CountedRefusals
{
    /// <summary>Refusals of further kinds share one event, which every search reports.</summary>
    public const int MaxKinds = 100;

    internal const string Mixed = "mixed-refusals";

    private readonly OrderedDictionary<string, (JsonObject Newest, long Others, string? Since)> _kinds = [];

    internal bool IsEmpty => _kinds.Count == 0;

    /// <summary>If an event stands for refusals that were counted instead of logged, returns their period.</summary>
    /// <returns>Null if it stands for none, or if they do not concern the search.</returns>
    /// <param name="matches">Whether the search has selected the event.</param>
    public static (DateTimeOffset Since, DateTimeOffset Until)? FindPeriod(string line, bool matches)
    {
        if (!line.Contains("\"refusalsSince\"", StringComparison.Ordinal))
        {
            return null;
        }

        try
        {
            var logged = JsonNode.Parse(line)!;
            var notes = logged["additionalEventData"];
            if (notes?["refusalsSince"] is not { } since || logged["eventTime"] is not { } until)
            {
                return null;
            }

            var isMixed = notes["standsFor"] is not null; // It counts several kinds, so it concerns every search.
            return matches || isMixed ? ((DateTimeOffset)since, (DateTimeOffset)until) : null;
        }
        catch (Exception damaged) when (damaged is JsonException or InvalidOperationException or FormatException or ArgumentException)
        {
            return null; // The verification reports it.
        }
    }

    internal void Add(JsonObject refused)
    {
        var kind = KindOf(refused);
        if (_kinds.Count >= MaxKinds && !_kinds.ContainsKey(kind))
        {
            kind = Mixed;
        }

        _kinds[kind] = _kinds.TryGetValue(kind, out var counted)
            ? (Newest: refused, Others: counted.Others + 1, counted.Since)
            : (Newest: refused, Others: 0, Since: (string?)refused["eventTime"]);
    }

    /// <summary>Removes the oldest group of refusals. Returns its newest event, which counts the others.</summary>
    internal JsonObject TakeNextEvent()
    {
        var (kind, (newest, others, since)) = _kinds.GetAt(0);
        _kinds.RemoveAt(0);
        if (others > 0)
        {
            var extraData = newest["additionalEventData"] ??= new JsonObject();
            extraData["refusalsNotLogged"] = others;
            extraData["refusalsSince"] = since;
            if (kind == Mixed)
            {
                extraData["standsFor"] = Mixed;
            }
        }

        return newest;
    }

    private static string KindOf(JsonObject refused)
    {
        var keys = refused["resources"] ?? (refused["requestParameters"] as JsonObject)?["keyId"];
        var person = refused["userIdentity"]?["sessionContext"]?["sourceIdentity"];
        return $"{refused["eventName"]} {refused["errorCode"]} {person} {keys?.ToJsonString()}";
    }
}
