using System.Text.Json.Nodes;
using Strongroom.Deployment.Trail;
using Strongroom.Kms.Trail;

namespace Strongroom.AdminCli.Trail;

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
                    "Check the hash chain of the log, which is not signed.",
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
        var (trail, aliases) = (new TrailReader(parsed.Layout()), new KeyAliases(parsed.Layout()));
        var filter = await CallFilterOptions.ReadAsync(parsed, aliases, cancel);
        var newest = trail.ReadNewest(filter, parsed.GetValue(Lines));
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

    private static async Task<int> FollowAsync(ParseResult parsed, CancellationToken cancel)
    {
        var trail = new TrailReader(parsed.Layout());
        trail.RequireCalls();
        await trail.FollowAsync(await CallFilterOptions.ReadAsync(parsed, new KeyAliases(parsed.Layout()), cancel), Screen.Line, TimeProvider.System, cancel);
        return 0;
    }

    private static Task<int> Verify(ParseResult parsed, CancellationToken cancel)
    {
        var folder = new TrailReader(parsed.Layout()).Folder;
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

        Screen.Done($"{events} calls in {folder} are as they were written, according to the hash chain. The log is not signed");
        return Task.FromResult(0);
    }
}
