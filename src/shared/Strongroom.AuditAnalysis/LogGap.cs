using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Strongroom.Audit;

/// <summary>A period in which an answer from the audit log or the trail can lack events.</summary>
/// <param name="Log">The id of the HSM or of the trail. Empty if the gap concerns several logs.</param>
/// <param name="Text">Whole sentences for people: which events are missing, why, and what to do.</param>
public sealed record LogGap(string Log, GapCause Cause, string Text)
{
    private static readonly JsonSerializerOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>No event before this time is missing.</summary>
    public DateTimeOffset Since { get; init; } = DateTimeOffset.MinValue;

    /// <summary>No event after this time is missing.</summary>
    public DateTimeOffset Until { get; init; } = DateTimeOffset.MaxValue;

    /// <summary>Creates a gap with the text "EVENTS from SINCE until UNTIL are missing: REASON." A time that is not known is null.</summary>
    /// <param name="events">Such as "The events of hsm-a".</param>
    /// <param name="reason">A clause. A sentence with the next step can follow it.</param>
    public static LogGap Of(string log, GapCause cause, string events, DateTimeOffset? since, DateTimeOffset? until, string reason)
    {
        var from = since is null ? "" : $" from {since:u}";
        var to = until is null ? "" : $" until {until:u}";
        var verb = cause == GapCause.UnknownEnd ? "may be" : "are";

        // The name of a machine comes from a log that may not be verified, and is shown on terminals.
        var printableEvents = string.Concat(events.Select(letter => char.IsBetween(letter, ' ', '~') ? letter : '?'));
        return new(log, cause, $"{printableEvents}{from}{to} {verb} missing: {reason.TrimEnd('.')}.")
        {
            Since = since ?? DateTimeOffset.MinValue,
            Until = until ?? DateTimeOffset.MaxValue,
        };
    }

    /// <summary>Whether events of a period may be missing. The period does not include its end.</summary>
    public bool Overlaps(DateTimeOffset since, DateTimeOffset until) => Until >= since && Since < until;

    /// <summary>Returns the form for programs. A time that is not known is null.</summary>
    public JsonObject ToJson() =>
        new()
        {
            ["log"] = Log,
            ["cause"] = JsonNamingPolicy.KebabCaseLower.ConvertName(Cause.ToString()),
            ["since"] = Since == DateTimeOffset.MinValue ? null : Iso(Since),
            ["until"] = Until == DateTimeOffset.MaxValue ? null : Iso(Until),
            ["text"] = Text,
        };

    /// <summary>Returns the line that a command prints to standard error while it prints events as JSON.</summary>
    public string ToJsonLine() => new JsonObject { ["gap"] = ToJson() }.ToJsonString(Readable);

    public override string ToString() => Text;

    private static string Iso(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.ffffffZ", CultureInfo.InvariantCulture);
}
