namespace Strongroom.WebConsole.Activity;

/// <summary>Events with one line each. A hidden row of full width below it has the details.</summary>
internal static class EventTable
{
    // Each comparison of two policies searches the logs again.
    private const int MaxCompared = 5;

    private static readonly string[] Headings = ["Time", "User", "Operation", "Target", "Address", "Result"];

    public static async Task<Html> OfAsync(Visit visit, TimelineEvent[] events)
    {
        var aliases = await AliasesAsync(visit, events);
        Dictionary<TimelineEvent, Html> differences = [];
        foreach (var change in events.Where(PolicyDifference.IsChange))
        {
            differences[change] =
                differences.Count < MaxCompared
                    ? await PolicyDifference.OfAsync(visit, change)
                    : H($"<p>{Link(To("activity", ("request", change.Request)), "Show the changed lines")}</p>");
        }

        return events.Length == 0
            ? H($"""<p class="empty">No events match.</p>""")
            : H(
                $"""<table class="events"><thead><tr>{Headings.Select(Header)}</tr></thead><tbody>{events.Select(one => Rows(one, aliases, visit.Session.Person.Account, differences.GetValueOrDefault(one)))}</tbody></table>"""
            );
    }

    private static string? RegionOfKey(string target) => target.Split(':') is ["arn", _, "kms", var region, _, ['k', 'e', 'y', '/', ..]] ? region : null;

    // Returns the present alias by the key's ARN. The KMS logs these calls too, so one call for each region is tried first.
    private static async Task<Dictionary<string, string>> AliasesAsync(Visit visit, TimelineEvent[] events)
    {
        Dictionary<string, string> aliases = [];
        var own = events.Select(one => one.Target).Distinct().Where(target => target.Contains($":{visit.Session.Person.Account}:", StringComparison.Ordinal));
        foreach (var keys in own.GroupBy(RegionOfKey).Where(keys => keys.Key is not null))
        {
            var first = await visit.TryAsync("kms", "ListAliases", new() { ["Limit"] = 100 }, keys.Key);
            foreach (var arn in keys)
            {
                var alias = Find(first, arn);
                if (alias is null && first.Flag("Truncated"))
                {
                    alias = Find(await visit.TryAsync("kms", "ListAliases", new() { ["KeyId"] = arn }, keys.Key), arn);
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

    private static Html Rows(TimelineEvent one, Dictionary<string, string> aliases, string account, Html? difference)
    {
        var target = TargetOf(one.Target, aliases);
        var facts = Facts(
            ("Request id", Id(one.Request)),
            ("User", Id(one.User)),
            ("Role assumed by", Id(one.AssumedBy)),
            ("KMIP client", Id(one.Logged["requestParameters"].Text("clientName"))),
            ("Source", one.Source),
            ("Error", one.Logged.Text("errorMessage").OrNull() ?? one.Error)
        );
        var whole = Code(one.Logged.Indented());
        var content = difference is null ? whole : H($"""{difference}<details class="whole"><summary>The whole event</summary>{whole}</details>""");
        return $"""
            <tr class="event"><td>{Time(one.Time, "seconds")}</td><td title="{one.User}">{Quiet(KindOfUser(one))} {one.Caller.NameFor(account)}</td>
            <td class="operation"><button type="button" class="expands" aria-expanded="false">{one.Action}</button></td>
            <td class="target" title="{one.Target}">{target}</td><td class="address" title="{one.Address}">{one.Address}</td>
            <td class="outcome" title="{one.Error}">{ResultOf(one.Error)}</td></tr>
            <tr class="details" hidden><td colspan="{Headings.Length}">{facts}{content}</td></tr>
            """;
    }

    private static string KindOfUser(TimelineEvent one)
    {
        if (one.IsOfCluster)
        {
            return "cluster";
        }

        return one.User.StartsWith("arn:", StringComparison.Ordinal) ? "IAM" : "";
    }

    private static Html TargetOf(string target, Dictionary<string, string> aliases)
    {
        if (RegionOfKey(target) is { } region)
        {
            return Link(To("key", ("id", target), ("region", region)), aliases.GetValueOrDefault(target) ?? target.ShortName());
        }

        return target.Split(':', '/') is ["arn", _, "kmip", var place, _, "object", var scope, _]
            ? Link(To("kmip/objects", ("scope", scope), ("region", place)), target.ShortName())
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
