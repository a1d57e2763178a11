using System.Globalization;
using Strongroom.Deployment.Servers.Trail.Reading;

namespace Strongroom.AdminCli.Trail;

/// <summary>The table of <c>trail list</c>. A pipe gets whole ARNs. A terminal gets names, and only what fits its width.</summary>
internal static class CallTable
{
    /// <summary>Builds the table. If it is too wide, drops the request column, and then shortens the cells.</summary>
    /// <param name="width">The terminal's width. Null for a pipe.</param>
    public static (string[] Headings, Cell[][] Rows) Build(IReadOnlyList<LoggedCall> calls, IReadOnlyList<KeyAliases.KeyAlias> aliases, int? width)
    {
        if (width is null)
        {
            string[] forPipe = ["time", "caller", "operation", "key", "result", "request", "alias", "assumed by"];
            return (forPipe, Rows(RowForPipe));
        }

        string[] headings = ["time (UTC)", "caller", "operation", "key", "result", "request"];
        var rows = Rows(WideRow);
        if (Screen.WidthOf(headings, rows) > width)
        {
            headings = headings[..^1];
            rows = [.. rows.Select(row => row[..^1])];
        }

        if (Screen.WidthOf(headings, rows) > width)
        {
            rows = Rows(NarrowRow);
        }

        return (headings, rows);

        Cell[][] Rows(Func<LoggedCall, Cell[]> row) => [.. calls.Select(row)];

        Cell[] WideRow(LoggedCall call) => [.. FirstCells(call, "yyyy-MM-dd HH:mm:ss", idLength: int.MaxValue), ResultCell(call), call.Request];

        Cell[] NarrowRow(LoggedCall call) => [.. FirstCells(call, "MM-dd HH:mm:ss", CallFilter.ShortId), ResultCell(call) with { Text = ShortResult(call) }];

        Cell[] RowForPipe(LoggedCall call) =>
            [
                FormatTime(call, "yyyy-MM-ddTHH:mm:ss.fffZ"),
                call.Caller,
                call.Operation,
                KeyOf(call),
                ResultCell(call),
                call.Request,
                Alias(call) ?? (call.AssumedBy is "" ? "" : "-"), // An empty cell would shift the next one for awk.
                call.AssumedBy,
            ];

        // The alias that the call has used, or else a present alias of its key.
        string? Alias(LoggedCall call) => call.NamedAlias ?? aliases.FirstOrDefault(alias => alias.KeyId == LoggedCall.NameIn(KeyOf(call)))?.Name;

        Cell[] FirstCells(LoggedCall call, string timeFormat, int idLength) =>
            [FormatTime(call, timeFormat), FormatCaller(call), call.Operation, Alias(call) ?? string.Concat(LoggedCall.IdIn(KeyOf(call)).Take(idLength))];
    }

    // Returns the caller's name. It includes the caller's account only if the key belongs to another account.
    private static string FormatCaller(LoggedCall call)
    {
        var arn = call.Keys is [var key, ..] ? key : call.Caller;
        var account = arn.Split(':').ElementAtOrDefault(4) ?? ""; // arn:PARTITION:SERVICE:REGION:ACCOUNT:…
        return new TrueCaller(call.Caller, call.AssumedBy).NameFor(account);
    }

    // Returns the call's first key. If it has none, returns the key name that the caller sent.
    private static string KeyOf(LoggedCall call) => call.Keys is [var first, ..] ? first : call.NamedKey;

    private static string FormatTime(LoggedCall call, string format) => call.Time.UtcDateTime.ToString(format, CultureInfo.InvariantCulture);

    private static Cell ResultCell(LoggedCall call) => call.Error.Length > 0 ? new Cell(call.Error, Tone.Bad) : new Cell(CallFilter.Success, Tone.Good);

    private static string ShortResult(LoggedCall call) => ResultCell(call).Text.Replace("Exception", "", StringComparison.Ordinal);
}
