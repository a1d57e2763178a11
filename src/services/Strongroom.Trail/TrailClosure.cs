using System.Text.Json;
using System.Text.Json.Nodes;

namespace Strongroom.Trail;

/// <summary>
/// Closes the log of a machine that leaves its cluster. From the event <see cref="Closed"/> on, the log refuses events, so the servers refuse calls. That
/// lasts, also over restarts, until an HSM has signed the event <see cref="Reopened"/>. So a log whose last signed event is the first one lacks no call.
/// One loop uses this class.
/// </summary>
/// <param name="eventOf">Returns the management event of Strongroom with this name.</param>
public sealed class TrailClosure(TrailLog log, TrailMarker marker, Func<string, byte[]> eventOf)
{
    internal const string Closed = "CloseTrail";
    internal const string Reopened = "ReopenTrail";

    /// <summary>Whether a log's last signed event has closed it.</summary>
    public static bool IsClosed(TrailSource log)
    {
        if (log.Newest is not { Mark.Chain: { } chain })
        {
            return false;
        }

        // The signed event is one of the last two: an attempt to reopen stays unsigned if the HSM was erased.
        var newestTwo = TrailSearch.All.ReadNewest(log, 2, CancellationToken.None);
        var fromSigned = newestTwo.SkipWhile(line => !line.EndsWith(chain + "\"}", StringComparison.Ordinal));
        return fromSigned.Select(BoundaryOf).ToArray() is [Closed] or [Closed, Reopened];
    }

    /// <summary>Closes or reopens the log, with a signed event.</summary>
    /// <remarks>While the log is closed, call this instead of <see cref="TrailMarker.RunAsync"/>.</remarks>
    public async Task RunAsync(bool closes, CancellationToken cancel)
    {
        if (closes && !log.IsClosed)
        {
            await marker.RunAsync(isLast: true, cancel); // This also logs the refusals that were only counted.
            log.Close();
        }

        var needsEvent = closes ? log.Boundary != Closed : log.Boundary is not (null or Reopened);
        if (needsEvent)
        {
            var eventName = closes ? Closed : Reopened;
            log.TryAppendBoundary(eventName, eventOf(eventName));
        }

        await marker.RunAsync(isLast: true, cancel);
        if (!closes && (log.Boundary is null || marker.HasSignedAll))
        {
            log.Reopen();
        }
    }

    /// <summary>Returns <see cref="Closed"/> or <see cref="Reopened"/> if a line is that event. Otherwise null.</summary>
    internal static string? BoundaryOf(string line)
    {
        try
        {
            var logged = JsonNode.Parse(line) as JsonObject;
            var name = $"{logged?["eventName"]}";
            if (name is not (Closed or Reopened))
            {
                return null;
            }

            var isOwnEvent = $"{logged!["eventSource"]} {logged["eventType"]}" == "strongroom AwsServiceEvent";
            return isOwnEvent ? name : null;
        }
        catch (Exception damaged) when (damaged is JsonException or ArgumentException)
        {
            return null;
        }
    }
}
