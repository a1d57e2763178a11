using System.CommandLine;
using System.Text.Json.Nodes;
using Strongroom.ControlPlane.Kms;
using Strongroom.ControlPlane.Supervision;
using Strongroom.Kms;
using Strongroom.Kms.Trail;
using Strongroom.Server.Terminal;

namespace Strongroom.Server.Kms;

/// <summary><c>strongroom trail</c> shows and checks the log of all calls to the KMS.</summary>
internal static class TrailCommand
{
    private static readonly Option<int> Lines = new("--lines", "-n")
    {
        Description = "how many of the newest",
        HelpName = "N",
        DefaultValueFactory = _ => 50,
    };
    private static readonly Option<bool> Json = new("--json") { Description = "print each call as a line of JSON" };

    public static Command Create() =>
        ExampleHelp.Add(
            new Command("trail", "Read the log of every call to the KMS: who, what, with which key, and how it ended.")
            {
                CommandLineOptions.Command(
                    "list",
                    "Show the newest calls; with --json as CloudTrail writes them.",
                    "strongroom trail list --lines 100",
                    List,
                    CommandLineOptions.Directory,
                    Lines,
                    Json
                ),
                CommandLineOptions.Command(
                    "follow",
                    "Show calls as they come, until Ctrl-C, as CloudTrail writes them.",
                    "strongroom trail follow",
                    FollowAsync,
                    CommandLineOptions.Directory
                ),
                CommandLineOptions.Command(
                    "verify",
                    "Check that no line was changed, added or removed.",
                    "strongroom trail verify",
                    Verify,
                    CommandLineOptions.Directory
                ),
            },
            "strongroom trail list"
        );

    private static Task<int> List(ParseResult parsed, CancellationToken cancel)
    {
        var newest = TrailFiles.ReadNewest(FolderOf(parsed), parsed.GetValue(Lines));
        if (parsed.GetValue(Json))
        {
            foreach (var line in newest)
            {
                Screen.Line(line);
            }
        }
        else
        {
            Screen.Table(["time", "caller", "operation", "key", "result", "request"], [.. newest.Select(line => Row(JsonNode.Parse(line)!))]);
        }

        return Task.FromResult(0);
    }

    private static Cell[] Row(JsonNode call) =>
        [
            Text(call["eventTime"]),
            Text(call["userIdentity"]?["arn"] ?? call["userIdentity"]?["invokedBy"]),
            Text(call["eventName"]),
            Text(call["resources"]?[0]?["ARN"] ?? call["requestParameters"]?["keyId"]),
            call["errorCode"] is { } error ? new Cell(Text(error), Tone.Bad) : new Cell("ok", Tone.Good),
            Text(call["requestID"]),
        ];

    private static string Text(JsonNode? value) => value?.GetValue<string>() ?? "";

    private static async Task<int> FollowAsync(ParseResult parsed, CancellationToken cancel)
    {
        var folder = FolderOf(parsed);
        if (TrailFiles.In(folder) is [])
        {
            throw new RefusalException($"There are no calls in {folder} yet.");
        }

        await LogTail.FollowAsync(() => TrailFiles.In(folder)[^1], ShowEvent, cancel).ConfigureAwait(false);
        return 0;
    }

    private static void ShowEvent(string line)
    {
        if (TrailFiles.IsEvent(line))
        {
            Screen.Line(line);
        }
    }

    private static Task<int> Verify(ParseResult parsed, CancellationToken cancel)
    {
        var folder = FolderOf(parsed);
        var (events, broken) = TrailFiles.Verify(folder);
        if (broken is not null)
        {
            throw new RefusalException($"The log of calls is not whole: {broken}. The {events} calls before are.");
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
