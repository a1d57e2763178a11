using Strongroom.Audit;
using Strongroom.Audit.Exports;

namespace Strongroom.CloudHsmCli.Audit;

/// <summary>audit list: prints a page of the events of all HSMs that match, oldest first.</summary>
internal static class ListEventsCommand
{
    private static readonly Option<int> MaxItems = new("--max-items")
    {
        Description = "events in a page",
        HelpName = "N",
        DefaultValueFactory = _ => 100,
    };
    private static readonly Option<bool> Last = new("--last") { Description = "list the newest matching events instead of the oldest" };
    private static readonly Option<string?> StartingToken = new("--starting-token") { Description = "next_token of the previous page", HelpName = "TOKEN" };
    private static readonly Option<bool> Json = new("--json") { Description = "print JSON, which is the default" };

    public static Command Create(CommandShell shell) =>
        shell.Define(
            "list",
            "List events. Example: audit list --user alice --operation sign --since 24h",
            RunAsync,
            [.. FilterOptions.All, ClusterLogs.Hsm, MaxItems, Last, StartingToken, Json]
        );

    private static async Task<JsonNode> RunAsync(Call call)
    {
        var count = call.Get(MaxItems);
        var listsNewest = call.Get(Last);
        if (count < 1)
        {
            throw new CommandRefusedException("--max-items must be at least 1");
        }

        var isTable = call.Get(CommonOptions.Output) == CommonOptions.Table;
        if (call.Get(Json) && isTable)
        {
            throw new CommandRefusedException("Give either --json or --output table");
        }

        // A search by label produces a note. JSON includes it. With a table, ReadAsync prints it to standard error.
        string? note = null;
        Action<string> keepNote = text => note = text;
        var filter = await FilterOptions.ReadAsync(call, takeNote: isTable ? null : keepNote);
        await using var logs = await ClusterLogs.OpenAsync(call);
        var position = new ListPosition(call.Get(StartingToken), [.. logs.All.Select(log => log.Hsm)]);
        await using var reader = await logs.OpenReaderAsync();
        var (page, nextToken) = listsNewest
            ? (await reader.ReadNewestAsync(filter, _ => true, call.Has(MaxItems) ? count : count + 1, position.NextSequenceOf, call.Cancel), null)
            : await ReadPageAsync(reader.ReadAsync(filter, position.NextSequenceOf, call.Cancel), count, position);
        if (page.Count > count)
        {
            page.RemoveAt(0);
            call.Answer.Lacks($"Only the newest {count} events are listed. Choose their number with {MaxItems.Name}");
        }

        var gaps = listsNewest ? reader.GapsAmong(page, count) : reader.Gaps;
        var answer = new JsonObject
        {
            ["events"] = isTable
                ? await EventTable.BuildRowsAsync(call, page)
                : new JsonArray([.. page.Select(entry => JsonNode.Parse(JsonLines.ToText(entry)))]),
            ["returned_event_count"] = page.Count,
        };
        if (nextToken is not null)
        {
            answer["next_token"] = nextToken;
            if (!call.Has(MaxItems) && !call.Has(StartingToken))
            {
                call.Answer.Lacks($"Only the oldest {count} events are listed. Give {MaxItems.Name}, and continue with {StartingToken.Name} {nextToken}");
            }
        }

        if (note is not null)
        {
            answer["note"] = note;
        }

        return logs.AddGapsAndMissingHsms(answer, gaps);
    }

    private static async Task<(List<AuditEntry> Page, string? NextToken)> ReadPageAsync(IAsyncEnumerable<AuditEntry> entries, int count, ListPosition position)
    {
        List<AuditEntry> page = [];
        await foreach (var entry in entries)
        {
            if (page.Count == count)
            {
                position.StopAt(entry);
                return (page, position.ToString());
            }

            position.MoveAfter(entry);
            page.Add(entry);
        }

        return (page, null);
    }
}
