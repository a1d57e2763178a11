using System.Text;
using Strongroom.Audit;
using Strongroom.Audit.Exports;
using Strongroom.CloudHsmCli.Keys;

namespace Strongroom.CloudHsmCli.Audit;

/// <summary>The rows of <c>audit list --output table</c>. They name keys by label. They have only the columns that fit the terminal, or a mail if the output is a pipe.</summary>
internal static class EventTable
{
    // From this width on, a terminal also has room for the HSM and the details.
    private const int WideTerminalColumns = 130;

    public static async Task<JsonArray> BuildRowsAsync(Call call, IReadOnlyCollection<AuditEntry> entries)
    {
        var labels = await ReadKeyLabelsAsync(call, entries.Select(entry => entry.Event.Key).OfType<ulong>().Distinct());
        var rows = new JsonArray();
        foreach (var entry in entries)
        {
            var row = JsonNode.Parse(JsonLines.ToText(entry))!.AsObject();
            if (entry.Event.Key is { } key && labels.TryGetValue(key, out var label))
            {
                row["keyLabel"] = label;
            }

            rows.Add((JsonNode)SelectColumns(row));
        }

        return rows;
    }

    private static JsonObject SelectColumns(JsonObject row)
    {
        var isWide = !Console.IsOutputRedirected && Console.WindowWidth >= WideTerminalColumns;
        var dateAndTime = Text("time")[.."yyyy-MM-ddTHH:mm:ss".Length].Replace('T', ' ');
        var shown = new JsonObject
        {
            ["time (UTC)"] = isWide ? dateAndTime : dateAndTime["yyyy-".Length..],
            ["user"] = Text("user"),
            ["operation"] = Text("operation"),
            ["key or user"] = Text("keyLabel", "keyReference", "targetUser"),
            ["result"] = Text("result"),
        };
        if (isWide)
        {
            shown["hsm"] = Text("hsm");
            shown["detail"] = Text("detail");
        }

        return shown;

        // Returns the first of these members that the row has.
        string Text(params string[] names) => names.Select(name => (string?)row[name]).FirstOrDefault(text => text is not null) ?? "";
    }

    // Reads the keys' current labels from the HSM, because the log has only handles. Deleted keys get no label.
    private static async Task<Dictionary<ulong, string>> ReadKeyLabelsAsync(Call call, IEnumerable<ulong> handles)
    {
        var labels = new Dictionary<ulong, string>();
        foreach (var handle in handles)
        {
            var filter = KeyFilter.Parse([$"key-reference={KeyReference.Format(handle)}"]);
            var session = await call.SessionAsync();
            var (_, keys) = await filter.FindAsync(session, skip: 0, count: 1, KeyView.BriefTypes, call.Cancel);
            if (keys is [{ Attributes: [{ Value: { IsEmpty: false } label }] }])
            {
                labels[handle] = Encoding.UTF8.GetString(label.Span);
            }
        }

        return labels;
    }
}
