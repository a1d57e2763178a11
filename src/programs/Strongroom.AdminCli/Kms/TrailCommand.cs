using System.CommandLine;
using System.Text.Json.Nodes;
using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Trail;
using Strongroom.Deployment;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Supervision;
using Strongroom.Kms;
using Strongroom.Kms.Trail;

namespace Strongroom.AdminCli.Kms;

/// <summary><c>strongroom trail</c> shows and checks the log of all calls to the KMS.</summary>
internal static class TrailCommand
{
    private static readonly Option<int> Lines = new("--lines", "-n")
    {
        Description = "how many of the newest calls that match",
        HelpName = "N",
        DefaultValueFactory = _ => 50,
    };

    public static Command Create() =>
        ExampleHelp.Add(
            new Command("trail", "Read the log of every call to the KMS, with caller, operation, key and result.")
            {
                CommandLineOptions.Command(
                    "list",
                    "Show the newest calls. --json prints them in CloudTrail's format.",
                    "strongroom trail list --user app --key alias/orders --since 24h",
                    ListAsync,
                    [CommandLineOptions.Directory, .. CallFilterOptions.All, Lines, CommandLineOptions.JsonLines]
                ),
                CommandLineOptions.Command(
                    "follow",
                    "Print new calls in CloudTrail's format, until Ctrl-C.",
                    "strongroom trail follow --failures",
                    FollowAsync,
                    [CommandLineOptions.Directory, .. CallFilterOptions.WithoutTimes, CommandLineOptions.AlwaysJson]
                ),
                CommandLineOptions.Command(
                    "verify",
                    "Check that no line was changed, added or removed.",
                    "strongroom trail verify",
                    Verify,
                    CommandLineOptions.Directory,
                    CommandLineOptions.Json
                ),
            },
            "strongroom trail list"
        );

    private static async Task<int> ListAsync(ParseResult parsed, CancellationToken cancel)
    {
        var (folder, aliases) = (FolderOf(parsed), new KeyAliases(parsed.Layout()));
        var filter = await CallFilterOptions.ReadAsync(parsed, aliases, cancel);
        var newest = TrailFiles.ReadNewest(folder, parsed.GetValue(Lines), Selection(filter), filter.Includes);
        if (parsed.GetValue(CommandLineOptions.JsonLines))
        {
            foreach (var line in newest)
            {
                Screen.Line(line);
            }

            return 0;
        }

        LoggedCall[] calls = [.. newest.Select(LoggedCall.Parse)];
        var needsAliases = calls.Any(call => call.Keys.Count > 0 && call.NamedAlias is null);
        var (headings, rows) = CallTable.Of(calls, needsAliases ? await aliases.ReadAsync(cancel) : [], Screen.Width);
        Screen.Table(headings, rows);
        return 0;
    }

    // Without a filter, no line is parsed. So --json also prints damaged lines.
    private static Func<string, bool> Selection(CallFilter filter) => filter == new CallFilter() ? _ => true : line => filter.Takes(LoggedCall.Parse(line));

    private static async Task<int> FollowAsync(ParseResult parsed, CancellationToken cancel)
    {
        var folder = FolderOf(parsed);
        if (TrailFiles.In(folder) is [])
        {
            throw new RefusalException($"There are no calls in {folder} yet.");
        }

        var takes = Selection(await CallFilterOptions.ReadAsync(parsed, new KeyAliases(parsed.Layout()), cancel));
        await LogTail.FollowAsync(() => TrailFiles.In(folder)[^1], ShowEvent, cancel);
        return 0;

        void ShowEvent(string line)
        {
            if (TrailFiles.IsEvent(line) && takes(line))
            {
                Screen.Line(line);
            }
        }
    }

    private static Task<int> Verify(ParseResult parsed, CancellationToken cancel)
    {
        var folder = FolderOf(parsed);
        var (events, broken) = TrailFiles.Verify(folder);
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Results.Print(
                new JsonObject
                {
                    ["intact"] = broken is null,
                    ["verified_calls"] = events,
                    ["fault"] = broken,
                }
            );
            return Task.FromResult(broken is null ? 0 : 1);
        }

        if (broken is not null)
        {
            throw new RefusalException($"The log of calls is not intact: {broken}. The {events} calls before that are intact.");
        }

        Screen.Done($"{events} calls in {folder} are as they were written");
        return Task.FromResult(0);
    }

    private static string FolderOf(ParseResult parsed)
    {
        var files = new KmsFiles(parsed.Layout());
        return files.Read() is null
            ? throw new RefusalException($"{parsed.Layout().Root} has no KMS.", OwnCommand.In(parsed.Layout(), "kms create"))
            : KmsSetup.TrailIn(files.Folder);
    }
}
