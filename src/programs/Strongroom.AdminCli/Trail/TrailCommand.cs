using Strongroom.Audit;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Trail;

namespace Strongroom.AdminCli.Trail;

/// <summary><c>strongroom trail</c> shows and checks the log of all calls and commands.</summary>
internal static class TrailCommand
{
    private static readonly Option<int> Lines = new("--lines", "-n")
    {
        Description = "how many of the newest calls that match",
        HelpName = "N",
        DefaultValueFactory = _ => 50,
    };

    public static Command Create() =>
        ExampleHelp.Group(
            "trail",
            "Read the log of every call and of every command that changes something, with caller, operation, key and result.",
            "strongroom trail list",
            DeploymentCommand.Create(
                "list",
                "Show the newest calls of all machines. --json prints them in CloudTrail's format.",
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

    private static async Task<int> ListAsync(ParseResult parsed, CancellationToken cancel)
    {
        RequireDeployment(parsed.Layout());
        var aliases = new KeyAliases(parsed.Layout());
        var filter = await CallFilterOptions.ReadAsync(parsed, aliases, cancel);
        var requestTime = TimeProvider.System.GetUtcNow();
        var logs = await DeploymentLogs.FetchAsync(parsed.Layout(), patience: TimeSpan.FromSeconds(3), cancel);
        filter = CallFilterOptions.WithAliasHistory(filter, logs.Read);
        var newestCalls = logs.ReadNewest(filter.ToSearch(), filter.Matches, parsed.GetValue(Lines), cancel);

        // If --lines has cut the list, gaps before its oldest call don't matter.
        var hasReachedLimit = newestCalls.Count == parsed.GetValue(Lines);
        var since = hasReachedLimit && newestCalls.Count > 0 ? DeploymentLogs.TimeOf(newestCalls[0]) : filter.Since;
        var gapsInPeriod = logs.GapsIn(since, filter.Until);
        var gaps = gapsInPeriod.Union(filter.Key?.GapsInHistory(logs) ?? []).ToArray();
        var exitCode = gaps.Any(gap => gap.Cause == GapCause.Damaged) ? 1 : 0;
        foreach (var gap in gaps.Concat(logs.PendingIn(since, filter.Until, requestTime)))
        {
            Screen.Warning(parsed.GetValue(CommandLineOptions.JsonLines) ? gap.ToJsonLine() : gap.Text);
        }

        if (hasReachedLimit && !parsed.IsGiven(Lines))
        {
            Screen.Warning($"Only the newest {newestCalls.Count} matching calls are shown. For more, add --lines N.");
        }

        if (newestCalls is [])
        {
            CallFilterOptions.WarnOfMisspelling(filter);
            CallFilterOptions.WarnOfUnknownKey(filter, logs.Read);
        }

        if (parsed.GetValue(CommandLineOptions.JsonLines))
        {
            foreach (var line in newestCalls)
            {
                Screen.Line(line);
            }

            return exitCode;
        }

        LoggedCall[] calls = [.. newestCalls.Select(LoggedCall.Parse)];
        var needsAliases = calls.Any(call => call.Keys.Count > 0 && call.NamedAlias is null);
        var (headings, rows) = CallTable.Build(calls, needsAliases ? await aliases.ReadAsync(cancel) : [], Screen.Width);
        Screen.Table(headings, rows);
        return exitCode;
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
            foreach (var gap in key.GapsInHistory(logs))
            {
                Screen.Warning(gap.ToJsonLine());
            }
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
                Screen.Line(line);
            }
        }
    }
}
