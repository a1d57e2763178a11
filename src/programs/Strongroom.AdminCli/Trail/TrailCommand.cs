using Strongroom.Audit;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Trail;

namespace Strongroom.AdminCli.Trail;

/// <summary><c>strongroom trail</c> shows and checks the log of all calls and commands.</summary>
internal static class TrailCommand
{
    private const int DefaultLines = 50;

    private static readonly Option<int?> Lines = new("--lines", "-n")
    {
        Description = $"at most this many of the newest calls (default: all with --since or --json, otherwise {DefaultLines})",
        HelpName = "N",
    };

    public static Command Create() =>
        ExampleHelp.Group(
            "trail",
            "Read the log of every call and of every command that changes something, with caller, operation, key and result.",
            "strongroom trail list",
            DeploymentCommand.Create(
                "list",
                "Show the calls of all machines. --json prints them in CloudTrail's format. Exits with 2 if the list is cut or has gaps.",
                "strongroom trail list --user app --kms-key alias/orders --since 24h",
                ListAsync,
                [.. CallFilterOptions.All, Lines, CommandLineOptions.JsonLines]
            ),
            DeploymentCommand.Create(
                "follow",
                "Print this machine's new calls in CloudTrail's format, until Ctrl-C.",
                "strongroom trail follow --failures",
                FollowAsync,
                [.. CallFilterOptions.WithoutTimes, CommandLineOptions.AlwaysJson]
            ),
            VerifyTrailCommand.Create()
        );

    private static async Task ListAsync(ParseResult parsed, CancellationToken cancel)
    {
        RequireDeployment(parsed.Layout());
        var isJson = parsed.GetValue(CommandLineOptions.JsonLines);
        var limit = ReadLimit(parsed);
        var aliases = new KeyAliases(parsed.Layout());
        var filter = await CallFilterOptions.ReadAsync(parsed, aliases, cancel);
        var requestTime = TimeProvider.System.GetUtcNow();
        var logs = await DeploymentLogs.FetchAsync(parsed.Layout(), patience: TimeSpan.FromSeconds(3), cancel);
        filter = CallFilterOptions.WithAliasHistory(filter, logs.Read);

        // One more call than the limit shows whether the list is cut.
        var newest = limit is { } count ? logs.ReadNewest(filter.ToSearch(), filter.Matches, count + 1, cancel) : null;
        var isCut = newest?.Count > limit;
        var lines = newest?.Skip(isCut ? 1 : 0) ?? logs.ReadAll(filter.ToSearch(), filter.Matches);
        var printedCount = isJson ? PrintJson(lines) : await PrintTableAsync(lines, aliases, cancel);
        if (printedCount == 0)
        {
            CallFilterOptions.WarnOfMisspelling(filter);
            CallFilterOptions.WarnOfUnknownKey(filter, logs.Read);
        }

        // If the list is cut, gaps before its oldest call don't matter.
        var since = isCut ? DeploymentLogs.TimeOf(newest![1]) : filter.Since;
        var gaps = logs.GapsIn(since, filter.Until).Union(filter.Key?.GapsInHistory(logs) ?? []);
        ReportGaps(parsed, gaps.Concat(logs.PendingIn(since, filter.Until, requestTime)), isJson);
        if (isCut)
        {
            Answer.Lacks($"Only the newest {limit} matching calls are shown. For more, give --since without --lines, or raise --lines.");
        }
    }

    /// <summary>
    /// Prints the gaps. Without --since, the period begins where the retention ends. Without --until, it ends with the calls that have arrived. The answer
    /// does not lack the calls outside that period.
    /// </summary>
    public static void ReportGaps(ParseResult parsed, IEnumerable<LogGap> gaps, bool asJson)
    {
        foreach (var gap in gaps)
        {
            var isOutsidePeriod =
                (gap.Cause == GapCause.Expired && !parsed.IsGiven(CallFilterOptions.Since))
                || (gap.Cause == GapCause.Pending && !parsed.IsGiven(CallFilterOptions.Until));
            if (isOutsidePeriod)
            {
                Screen.Note(asJson ? gap.ToJsonLine() : gap.Text);
            }
            else
            {
                Answer.Lacks([gap], asJson);
            }
        }
    }

    // Returns null if the list has no limit.
    private static int? ReadLimit(ParseResult parsed) =>
        parsed.GetValue(Lines) switch
        {
            < 1 => throw new RefusalException("--lines must be at least 1."),
            int.MaxValue => null,
            { } given => given,
            null when parsed.GetValue(CommandLineOptions.JsonLines) || parsed.IsGiven(CallFilterOptions.Since) => null,
            null => DefaultLines,
        };

    // Prints each call at once, because all calls may not fit into memory. Returns their number.
    private static long PrintJson(IEnumerable<string> lines)
    {
        var count = 0L;
        foreach (var line in lines)
        {
            Screen.Json(line);
            count++;
        }

        return count;
    }

    private static async Task<long> PrintTableAsync(IEnumerable<string> lines, KeyAliases aliases, CancellationToken cancel)
    {
        LoggedCall[] calls = [.. lines.Select(LoggedCall.Parse)];
        var needsAliases = calls.Any(call => call.Keys.Count > 0 && call.NamedAlias is null);
        var (headings, rows) = CallTable.Build(calls, needsAliases ? await aliases.ReadAsync(cancel) : [], Screen.Width);
        Screen.Table(headings, rows);
        return calls.Length;
    }

    public static void RequireDeployment(Layout layout)
    {
        if (!DeploymentFile.Exists(layout))
        {
            throw new RefusalException($"{layout.Root} has no deployment.", OwnCommand.In(layout, "quickstart"));
        }
    }

    private static async Task FollowAsync(ParseResult parsed, CancellationToken cancel)
    {
        var folders = new TrailFolders(parsed.Layout());
        if (TrailPart.ListIn(folders.LocalLog) is [])
        {
            throw new RefusalException($"There are no calls in {folders.LocalLog} yet.");
        }

        var filter = await CallFilterOptions.ReadAsync(parsed, new KeyAliases(parsed.Layout()), cancel);
        if (filter.Key is { } key && KeySelection.IsAlias(key.Name))
        {
            var logs = await DeploymentLogs.FetchAsync(parsed.Layout(), patience: TimeSpan.Zero, cancel);
            filter = CallFilterOptions.WithAliasHistory(filter, logs.Read);
            ReportGaps(parsed, key.GapsInHistory(logs), asJson: true);
        }

        string NewestFile() => TrailPart.ListIn(folders.LocalLog)[^1].File;
        await LogTail.FollowAsync(NewestFile, Show, TimeProvider.System, cancel);

        void Show(string line)
        {
            // The alias may be moved to another key, even on another machine. Learn that key from the logged calls.
            if (filter.Key is not null && LoggedCall.TryParse(line) is { } call)
            {
                filter = filter with { Key = filter.Key.WithKeysOf(call) };
            }

            if (TrailLines.IsEvent(System.Text.Encoding.UTF8.GetBytes(line)) && filter.Matches(line))
            {
                Screen.Json(line);
            }
        }
    }
}
