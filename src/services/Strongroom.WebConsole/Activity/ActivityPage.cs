using System.Globalization;
using System.Text;
using Strongroom.Deployment.Servers.Trail.Reading;

namespace Strongroom.WebConsole.Activity;

/// <summary>The logs of calls and the clusters' audit logs as one timeline.</summary>
internal static class ActivityPage
{
    private const string Section = "Activity";

    // The operation of an export's row that describes a gap.
    private const string GapOperation = "MissingEvents";
    private const int PageSize = 50;
    private const int RecentChanges = 6;
    private const int MaxNewerPages = 100;
    private const int ExportPageSize = 10_000;

    private static readonly string[] Filters = ["user", "key", "operation", "request", "show", "hours", "from", "until"];

    private static readonly (string Name, string Hours)[] Presets =
    [
        ("Any time", ""),
        ("Last hour", "1"),
        ("Last 24 hours", "24"),
        ("Last 7 days", "168"),
        ("Last 30 days", "720"),
    ];

    private static readonly (string, string)[] Selections =
    [
        ("uses", "Changes and key uses"),
        ("changes", "Only changes"),
        ("refused", "Only refusals"),
        ("all", "Everything"),
    ];

    public static async Task<Reply> ShowAsync(Visit visit)
    {
        var timeline = await OpenTimelineAsync(visit);
        var (events, hasMore) = await timeline.ReadAsync(PageSize, withAuditLogs: true);
        var filter = Form.Filter(
            "activity",
            Field.Optional("User", "user", visit["user"]),
            Field.Optional("Target or alias/NAME", "key", visit["key"]),
            Field.Optional("Operation", "operation", visit["operation"]),
            Field.Optional("Request id", "request", visit["request"]),
            Field.Hidden("hours", visit["hours"]),
            Field.Choice("Show", "show", Selections, visit["show"]),
            Field.Moment("From", "from", visit["from"]),
            Field.Moment("Until", "until", visit["until"])
        );
        var hasOwnRange = visit.IsSet("from") || visit.IsSet("until");
        var chosenPreset = hasOwnRange ? "" : Array.Find(Presets, preset => preset.Hours == visit["hours"]).Name;
        var list = Card(
            "Timeline",
            Join(
                Tabs(chosenPreset, [.. Presets.Select(preset => (preset.Name, PresetAddress(preset.Hours)))]),
                H($"""<div class="search">{filter}</div>"""),
                Join(timeline.KeysOfAlias.Select(MeaningOfAlias)),
                Join(timeline.LabelNotes.Select(note => Hint(note))),
                When(timeline.IsLabelUnknown, Hint("A searched cluster has no key with this label, and had none in this period.")),
                Join(timeline.Gaps.Select(gap => Refusal(gap, "warn"))),
                await EventTable.ShowAsync(visit, events),
                PagerOf(visit, events.Length, hasMore ? events[^1].Time : null),
                When(timeline.HasOtherMachines, Hint("The last minute of calls to other machines may be missing.")),
                Hint(
                    "To include the audit logs of a cluster's HSMs, log in to that cluster as an admin or an auditor. Keys are shown with their present alias."
                )
            ),
            Export("CSV", format: null),
            Export("JSON", "json")
        );
        return new Page(Section, Section, Join(ShowVerification(timeline.Verification), list))
        {
            Actions = [Form.Button("Verify the trail", "activity/verify")],
            Commands = ["strongroom trail list", "strongroom trail verify", "cloudhsm-cli audit list --last", "cloudhsm-cli audit verify"],
        };

        string PresetAddress(string hours) => Address(visit, "activity", ("hours", hours), ("from", null), ("until", null));

        Html Export(string name, string? format) =>
            timeline.Gaps is []
                ? Form.Download($"Export {name}", Address(visit, "activity/export", ("format", format)))
                : Form.Download($"Export {name} anyway", Address(visit, "activity/export", ("format", format), ("incomplete", "yes")));

        static Html MeaningOfAlias(string arn)
        {
            var region = arn.Split(':')[3];
            var key = Link(To("key", ("id", arn), ("region", region)), arn.ShortName());
            return Hint($"In {region}, this alias now means the key {key}. Calls with its earlier keys are shown too.");
        }
    }

    /// <summary>The newest uses and changes of a KMS key.</summary>
    public static Task<Html> ShowForKeyAsync(Visit visit, string key) => ShowNewestAsync(visit, "Uses and changes", key, "uses", PageSize);

    // The search text ":key/" matches the ARN of every KMS key.
    public static Task<Html> RecentChangesAsync(Visit visit) => ShowNewestAsync(visit, "Recent changes of keys", ":key/", "changes", RecentChanges);

    public static async Task<Reply> ExportAsync(Visit visit)
    {
        var timeline = await OpenTimelineAsync(visit);
        var isJson = visit["format"] == "json";
        HashSet<string> reportedGaps = [];
        var (firstPage, hasMore) = await ReadPageAsync(isFirst: true);
        var name = reportedGaps.Count == 0 ? "activity" : "activity-incomplete";
        string[] headings = ["time", "source", "user", "operation", "target", "error", "address", "request id", "role assumed by", "account"];
        var file = isJson
            ? new Download($"{name}.jsonl", "application/jsonl", firstPage)
            : new Download($"{name}.csv", "text/csv", [.. Csv.Of(headings, []), .. firstPage]);
        return file with { Rest = hasMore ? ReadRestAsync() : null };

        async IAsyncEnumerable<byte[]> ReadRestAsync()
        {
            while (hasMore)
            {
                (var page, hasMore) = await ReadPageAsync(isFirst: false);
                yield return page;
            }
        }

        // An auditor could mistake an incomplete export for a complete one, so each gap in the logs gets a row.
        // A gap on the first page, or a failed request, also stops the export unless the person chose "anyway".
        // Other gaps do not stop it, because the search page could not warn of them.
        async Task<(byte[] Page, bool HasMore)> ReadPageAsync(bool isFirst)
        {
            var (events, hasOlder) = await timeline.ReadAsync(ExportPageSize, withAuditLogs: true);
            var refusesGaps = (isFirst || timeline.HasFailed) && !visit.IsSet("incomplete");
            if (refusesGaps && timeline.Gaps is [var first, ..])
            {
                var message = $"{first.Message} To export the other events, search again and press \"Export CSV anyway\".";
                throw new RefusedException(message, first.Code, first.Request);
            }

            string[] newGaps = [.. timeline.Gaps.Select(gap => gap.Message).Except(reportedGaps)];
            reportedGaps.UnionWith(newGaps);
            if (isJson)
            {
                var lines = newGaps.Select(JsonOfGap).Concat(events.Select(entry => entry.Logged));
                return (Encoding.UTF8.GetBytes(string.Concat(lines.Select(line => line.ToJsonString() + "\n"))), hasOlder);
            }

            return (Csv.Rows(newGaps.Select(RowOfGap).Concat(events.Select(RowOf))), hasOlder);
        }

        static JsonNode JsonOfGap(string gap) => new JsonObject { ["eventName"] = GapOperation, ["errorMessage"] = gap };

        static string[] RowOfGap(string gap) => ["", "", "", GapOperation, "", gap, "", "", "", ""];

        static string[] RowOf(TimelineEvent entry) =>
            [
                entry.Time.UtcDateTime.ToString("O", CultureInfo.InvariantCulture),
                entry.Source,
                entry.User,
                entry.Action,
                entry.Target,
                entry.Error,
                entry.Address,
                entry.Request,
                entry.AssumedBy,
                entry.Account,
            ];
    }

    public static async Task<Reply> VerifyAsync(Visit visit)
    {
        await visit.CallAsync("strongroom", "VerifyTrail", []);
        return new Done("activity");
    }

    private static async Task<Html> ShowNewestAsync(Visit visit, string title, string key, string show, int count)
    {
        var timeline = new Timeline(visit, key, show) { RecentChanges = show == "changes" ? count : null };
        var (events, _) = await timeline.ReadAsync(count, withAuditLogs: false);
        var gaps = Join(timeline.Gaps.Select(gap => Refusal(gap, "quiet")));
        var hasOnlyGaps = events is [] && timeline.Gaps is not [];
        var table = hasOnlyGaps ? null : await EventTable.ShowAsync(visit, events);
        var search = LinkButton(To("activity", ("key", key), ("show", show)), "Search all activity");
        return Card(title, Join(gaps, table), search);
    }

    // The table shows aliases, but the log has key ids. So the search text is looked up as an alias in each region.
    private static async Task<Timeline> OpenTimelineAsync(Visit visit)
    {
        var text = visit["key"];
        var keys = new List<string>();
        var mayHaveMissedKey = false;
        var alias = KeySelection.AsAlias(text);
        foreach (var region in await RegionsToSearchAsync(visit, text))
        {
            var refusal = await visit.Calls.ForecastAsync("kms:DescribeKey", new() { ["KeyId"] = alias }, region, visit.Cancel);
            var found = refusal is null ? await visit.TryAsync("kms", "DescribeKey", new() { ["KeyId"] = alias }, region) : null;
            if (found is not null)
            {
                keys.Add(found["KeyMetadata"].Text("Arn"));
            }
            else if (refusal is null || refusal.IsDenial) // The call has failed, or is not permitted.
            {
                mayHaveMissedKey = true;
            }
        }

        // The form sends "uses" by default, which hides reads. That must not hide an operation that the person typed.
        var show = visit["show"].OrNull() ?? "uses";
        var showsAll = visit.IsSet("request") || (show == "uses" && visit.IsSet("operation"));
        var timeline = new Timeline(visit, keys is [] ? text : alias, showsAll ? "all" : show) { KeysOfAlias = [.. keys.Distinct()] };
        var isUnknownAlias = alias == text && keys is [];
        if (mayHaveMissedKey || isUnknownAlias || !visit.Unanswered.IsEmpty)
        {
            timeline.Gaps.Add(
                new RefusedException($"The key of {alias} can't be looked up, so calls that used its id may be missing. Search for the key's id.")
            );
        }

        return timeline;
    }

    // Returns the regions in which the text could be an alias: the one in its ARN, all regions, or none.
    private static async Task<IEnumerable<string>> RegionsToSearchAsync(Visit visit, string text)
    {
        if (KeySelection.AsAlias(text).Split(':') is ["arn", _, _, var region, _, _])
        {
            return [region];
        }

        if (text is "" || text.Contains(':', StringComparison.Ordinal) || text.EndsWith('/'))
        {
            return [];
        }

        return (await visit.TryAsync("strongroom", "ListRegions", [])).Texts("Regions").Union([visit.Region]);
    }

    // Returns a link that keeps the current filters, except the changed ones.
    private static string Address(Visit visit, string path, params (string Name, string? Value)[] changed)
    {
        var unchanged = Filters.Except(changed.Select(field => field.Name));
        return To(path, [.. unchanged.Select(name => (name, (string?)visit[name])), .. changed]);
    }

    // Logs can be read only backwards. So to page forwards, the parameter "newer" keeps a stack of the "before" values
    // of the newer pages. "Older events" pushes one, and "Newer events" pops one.
    private static Html PagerOf(Visit visit, int count, DateTimeOffset? older)
    {
        var newer = visit["newer"].Split(',', StringSplitOptions.RemoveEmptyEntries);
        var links = Join(
            When(visit.IsSet("before"), Button("Newer events", newer.LastOrDefault(), newer.SkipLast(1))),
            When(older is not null, Button("Older events", older?.UtcDateTime.ToString("O"), newer.Append(visit["before"]).TakeLast(MaxNewerPages)))
        );
        return $"""<div class="actions pager">{Quiet(Count(count, "event") + " on this page")}{links}</div>""";

        Html Button(string text, string? before, IEnumerable<string> pages) =>
            LinkButton(Address(visit, "activity", ("before", before), ("newer", string.Join(',', pages))), text);
    }

    private static Html ShowVerification(JsonNode? last)
    {
        var time = Time(last.Moment("Time"));
        var count = Count(last.Number("Events"));
        if (last is null)
        {
            return Notice("quiet", "The trail has not been verified in the console yet.");
        }

        if (last["Break"] is not null)
        {
            return Notice("bad", $"<p>The verification {When(time is not null, $"on {time} ")}failed. {last.Text("Break")}.</p>");
        }

        if (last.Flag("LacksOldest"))
        {
            return Notice(
                "warn",
                $"<p>Verified on {time}: the newest {count} calls are intact. Older calls were deleted, or were on a machine that is gone. To see which, run: strongroom trail verify</p>"
            );
        }

        return Notice("good", $"<p>Verified on {time}: all {count} calls are unchanged.</p>");
    }
}
