using System.Globalization;
using System.Text;

namespace Strongroom.WebConsole.Activity;

/// <summary>The logs of calls and the clusters' audit logs as one timeline.</summary>
internal static class ActivityPage
{
    private const string Section = "Activity";
    private const int PageSize = 50,
        MaxNewerPages = 100,
        MaxExported = 10_000;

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
        var timeline = await OpenAsync(visit);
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
        var list = Card(
            "Timeline",
            Join(
                Tabs(
                    visit.IsSet("from") || visit.IsSet("until") ? "" : Array.Find(Presets, preset => preset.Hours == visit["hours"]).Name,
                    [.. Presets.Select(preset => (preset.Name, Address(visit, "activity", ("hours", preset.Hours), ("from", null), ("until", null))))]
                ),
                H($"""<div class="search">{filter}</div>"""),
                Join(timeline.Gaps.Select(gap => Refusal(gap, "warn"))),
                await EventTable.OfAsync(visit, events),
                PagerOf(visit, events.Length, hasMore ? events[^1].Time : null),
                Hint("Changes to IAM and calls to the CloudHSM API appear only if they were made in this console, not on a command line."),
                Hint("To include the audit logs of a cluster's HSMs, log in to that cluster as an admin. Keys are shown with their present alias.")
            ),
            Form.Download("Export CSV", Address(visit, "activity/export")),
            Form.Download("Export JSON", Address(visit, "activity/export", ("format", "json")))
        );
        return new Page(Section, Section, Join(Verification(timeline.Verification), list))
        {
            Actions = [Form.Button("Verify the log of calls", "activity/verify")],
            Commands = ["strongroom trail list", "strongroom trail verify", "cloudhsm-cli audit list --last", "cloudhsm-cli audit verify"],
        };
    }

    /// <summary>The newest uses and changes of a KMS key.</summary>
    public static async Task<Html> OfKeyAsync(Visit visit, string key)
    {
        var timeline = new Timeline(visit, key, "uses");
        var (events, _) = await timeline.ReadAsync(PageSize, withAuditLogs: false);
        return Card(
            "Uses and changes",
            timeline.Gaps is [var gap] ? Refusal(gap, "quiet") : await EventTable.OfAsync(visit, events),
            LinkButton(To("activity", ("key", key)), "Search all activity")
        );
    }

    public static async Task<Reply> ExportAsync(Visit visit)
    {
        var timeline = await OpenAsync(visit);
        var (events, hasMore) = await timeline.ReadAsync(MaxExported, withAuditLogs: true);

        // An auditor could mistake an incomplete export for a complete one.
        if (hasMore || timeline.Gaps.Count > 0)
        {
            throw timeline.Gaps.FirstOrDefault()
                ?? new RefusedException($"More than {Count(MaxExported)} events match. Choose a shorter time, and export each part.");
        }

        return visit["format"] == "json"
            ? new Download("activity.jsonl", "application/jsonl", Encoding.UTF8.GetBytes(string.Concat(events.Select(one => one.Logged.ToJsonString() + "\n"))))
            : new Download(
                "activity.csv",
                "text/csv",
                Csv.Of(
                    ["time", "source", "user", "operation", "target", "error", "address", "request id"],
                    events.Select(one =>
                        new[]
                        {
                            one.Time.UtcDateTime.ToString("O", CultureInfo.InvariantCulture),
                            one.Source,
                            one.User,
                            one.Action,
                            one.Target,
                            one.Error,
                            one.Address,
                            one.Request,
                        }
                    )
                )
            );
    }

    public static async Task<Reply> VerifyAsync(Visit visit)
    {
        await visit.CallAsync("strongroom", "VerifyTrail", []);
        return new Done("activity");
    }

    // The log names keys by their ids, so an alias is looked up first.
    private static async Task<Timeline> OpenAsync(Visit visit)
    {
        var alias =
            visit["key"].StartsWith("alias/", StringComparison.Ordinal) ? visit["key"]
            : visit["key"].Contains('/', StringComparison.Ordinal) ? "alias/" + visit["key"]
            : null;
        var named = alias is null ? null : await visit.TryAsync("kms", "DescribeKey", new() { ["KeyId"] = alias });
        var timeline = new Timeline(
            visit,
            named?["KeyMetadata"].Text("KeyId") ?? visit["key"],
            visit.IsSet("request") ? "all" : visit["show"].OrNull() ?? "uses"
        );
        if (alias == visit["key"] && named is null)
        {
            timeline.Gaps.Add(new RefusedException($"The key of {alias} can't be looked up, so calls that used its id are missing. Search for the key's id."));
        }

        return timeline;
    }

    private static string Address(Visit visit, string path, params (string Name, string? Value)[] changed) =>
        To(path, [.. Filters.Except(changed.Select(one => one.Name)).Select(name => (name, (string?)visit[name])), .. changed]);

    // Logs are read only from their end. So the address remembers where the newer pages began.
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

    private static Html Verification(JsonNode? last)
    {
        var (time, count) = (Time(last.Moment("Time")), Count(last.Number("Events")));
        return last is null ? Notice("quiet", "The log of calls has not been verified in the console yet.")
            : last["Break"] is not null ? Notice("bad", $"<p>The verification {When(time is not null, $"on {time} ")}failed. {last.Text("Break")}.</p>")
            : last.Flag("LacksOldest")
                ? Notice(
                    "warn",
                    $"<p>Verified on {time}: the newest {count} calls are intact. Older calls were deleted, or were on a machine that is gone. To see which, run: strongroom trail verify</p>"
                )
            : Notice("good", $"<p>Verified on {time}: all {count} calls are unchanged.</p>");
    }
}
