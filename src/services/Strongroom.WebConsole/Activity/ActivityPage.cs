using System.Globalization;
using System.Text;

namespace Strongroom.WebConsole.Activity;

/// <summary>The logs of calls and the clusters' audit logs as one timeline.</summary>
internal static class ActivityPage
{
    private const string Section = "Activity";
    private const int PageSize = 50,
        MaxExported = 10_000;

    private static readonly string[] Filters = ["user", "key", "operation", "show", "from", "until"];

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
            Field.Optional("Key or other target", "key", visit["key"]),
            Field.Optional("Operation", "operation", visit["operation"]),
            Field.Choice("Show", "show", Selections, visit["show"]),
            Field.Moment("From", "from", visit["from"]),
            Field.Moment("Until", "until", visit["until"])
        );
        var list = Card(
            "Timeline",
            Join(
                filter,
                Join(timeline.Gaps.Select(gap => Refusal(gap, "warn"))),
                TableOf(events),
                Pager(
                    visit.IsSet("before") ? Address(visit, "activity") : null,
                    hasMore ? Address(visit, "activity", ("before", events[^1].Time.ToString("O"))) : null
                ),
                Hint("To include the audit logs of a cluster's HSMs, log in to that cluster as an admin.")
            ),
            LinkButton(Address(visit, "activity/export"), "Export CSV"),
            LinkButton(Address(visit, "activity/export", ("format", "json")), "Export JSON")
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
            timeline.Gaps is [var gap] ? Refusal(gap, "quiet") : TableOf(events),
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
                    ["time", "source", "user", "operation", "target", "error"],
                    events.Select(one =>
                        new[] { one.Time.UtcDateTime.ToString("O", CultureInfo.InvariantCulture), one.Source, one.User, one.Action, one.Target, one.Error }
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
        var named = visit["key"].StartsWith("alias/", StringComparison.Ordinal)
            ? await visit.TryAsync("kms", "DescribeKey", new() { ["KeyId"] = visit["key"] })
            : null;
        return new Timeline(visit, named?["KeyMetadata"].Text("KeyId") ?? visit["key"], visit["show"].OrNull() ?? "uses");
    }

    private static string Address(Visit visit, string path, params (string, string?)[] more) =>
        To(path, [.. Filters.Select(name => (name, (string?)visit[name])), .. more]);

    private static string AddressOfKey(string arn) => To("key", ("id", arn), ("region", arn.Split(':').ElementAtOrDefault(3)));

    private static Html Verification(JsonNode? last) =>
        last is null ? Notice("quiet", "The log of calls has not been verified in the console yet.")
        : last["Break"] is null ? Notice("good", $"<p>Verified on {Time(last.Moment("Time"))}: all {Count(last.Number("Events"))} calls are unchanged.</p>")
        : Notice("bad", $"<p>The verification on {Time(last.Moment("Time"))} failed. {last.Text("Break")}.</p>");

    private static Html TableOf(TimelineEvent[] events) =>
        Table(
            ["Time", "User", "Operation", "Target", "Result"],
            events.Select(one =>
                new Html?[]
                {
                    Time(one.Time),
                    one.User.ShortName(),
                    $"<details class=\"event\"><summary>{one.Action} {Quiet(one.Source)}</summary>{Code(one.Logged.Indented())}</details>",
                    one.Target.Contains(":key/", StringComparison.Ordinal)
                        ? H($"<a href=\"{AddressOfKey(one.Target)}\"><code>{one.Target.ShortName()}</code></a>")
                        : Id(one.Target),
                    one.Error.Length == 0 ? Badge("OK") : Badge(one.Error, "bad"),
                }
            ),
            "No events match."
        );
}
