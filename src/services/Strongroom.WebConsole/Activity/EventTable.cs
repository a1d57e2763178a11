namespace Strongroom.WebConsole.Activity;

/// <summary>Events with one line each. A hidden row of full width below it has the details.</summary>
internal static class EventTable
{
    // Each comparison of two policies searches the logs again.
    private const int MaxCompared = 5;

    private static readonly string[] Headings = ["Time", "User", "Operation", "Target", "Address", "Result"];

    public static async Task<Html> ShowAsync(Visit visit, TimelineEvent[] events)
    {
        var aliases = await FindAliasesAsync(visit, events);
        Dictionary<TimelineEvent, Html> differences = [];
        foreach (var change in events.Where(PolicyDifference.IsPolicyChange))
        {
            differences[change] =
                differences.Count < MaxCompared
                    ? await PolicyDifference.ShowAsync(visit, change)
                    : H($"<p>{Link(To("activity", ("request", change.Request)), "Show the changed lines")}</p>");
        }

        var account = visit.Session.Person.Account;
        var rows = events.Select(entry => Rows(entry, aliases, account, differences.GetValueOrDefault(entry)));
        return events.Length == 0
            ? H($"""<p class="empty">No events match.</p>""")
            : H($"""<table class="events"><thead><tr>{Headings.Select(Header)}</tr></thead><tbody>{rows}</tbody></table>""");
    }

    // Null if the target is not the ARN of a KMS key.
    private static string? RegionOfKey(string target) => target.Split(':') is ["arn", _, "kms", var region, _, ['k', 'e', 'y', '/', ..]] ? region : null;

    // Maps key ARNs to aliases. The KMS logs each ListAliases, so one call for a whole region is tried first.
    private static async Task<Dictionary<string, string>> FindAliasesAsync(Visit visit, TimelineEvent[] events)
    {
        Dictionary<string, string> aliases = [];
        var accountPart = $":{visit.Session.Person.Account}:";
        var targets = events.Select(entry => entry.Target).Distinct();
        var ofAccount = targets.Where(target => target.Contains(accountPart, StringComparison.Ordinal));
        foreach (var arnsInRegion in ofAccount.GroupBy(RegionOfKey).Where(group => group.Key is not null))
        {
            var region = arnsInRegion.Key;
            var firstPage = await visit.TryAsync("kms", "ListAliases", new() { ["Limit"] = 100 }, region);
            foreach (var arn in arnsInRegion)
            {
                var alias = Find(firstPage, arn);
                if (alias is null && firstPage.Flag("Truncated"))
                {
                    alias = Find(await visit.TryAsync("kms", "ListAliases", new() { ["KeyId"] = arn }, region), arn);
                }

                if (alias is not null)
                {
                    aliases[arn] = alias.Text("AliasName").ShortName();
                }
            }
        }

        return aliases;

        static JsonNode? Find(JsonNode? list, string arn) => Array.Find(list.Items("Aliases"), alias => alias.Text("TargetKeyId") == arn.ShortName());
    }

    private static Html Rows(TimelineEvent entry, Dictionary<string, string> aliases, string account, Html? difference)
    {
        var target = TargetOf(entry.Target, aliases);
        var facts = Facts(
            ("Request id", Id(entry.Request)),
            ("User", Id(entry.User)),
            ("Role assumed by", Id(entry.AssumedBy)),
            ("KMIP client", Id(entry.Logged["requestParameters"].Text("clientName"))),
            ("Source", entry.Source),
            ("Error", entry.Logged.Text("errorMessage").OrNull() ?? entry.Error)
        );
        var eventJson = Code(entry.Logged.Indented());
        var content = difference is null ? eventJson : H($"""{difference}<details class="whole"><summary>The whole event</summary>{eventJson}</details>""");
        return $"""
            <tr class="event"><td>{Time(entry.Time, "seconds")}</td><td title="{entry.User}">{Quiet(KindOfUser(entry))} {entry.Caller.NameFor(account)}</td>
            <td class="operation"><button type="button" class="expands" aria-expanded="false">{entry.Action}</button></td>
            <td class="target" title="{entry.Target}">{target}</td><td class="address" title="{entry.Address}">{entry.Address}</td>
            <td class="outcome" title="{entry.Error}">{ResultOf(entry.Error)}</td></tr>
            <tr class="details" hidden><td colspan="{Headings.Length}">{facts}{content}</td></tr>
            """;
    }

    private static string KindOfUser(TimelineEvent entry)
    {
        if (entry.IsOfCluster)
        {
            return "cluster";
        }

        return entry.User.StartsWith("arn:", StringComparison.Ordinal) ? "IAM" : "";
    }

    private static Html TargetOf(string target, Dictionary<string, string> aliases)
    {
        if (RegionOfKey(target) is { } region)
        {
            return Link(To("key", ("id", target), ("region", region)), aliases.GetValueOrDefault(target) ?? target.ShortName());
        }

        return target.Split(':', '/') is ["arn", _, "kmip", var kmipRegion, _, "object", var scope, _]
            ? Link(To("kmip/objects", ("scope", scope), ("region", kmipRegion)), target.ShortName())
            : target;
    }

    private static Html ResultOf(string error) =>
        error switch
        {
            "" => Badge("OK"),
            Aws.Delegation.OperationOutcome.Unknown => Badge("Unknown", "warn"),
            _ => Badge(error.StartsWith("AccessDenied", StringComparison.Ordinal) ? "Denied" : "Refused", "bad"),
        };
}
