using System.CommandLine.Parsing;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Strongroom.Aws.Logging;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.AdminCli.Trail;

/// <summary>Logs the command of this process, with its options, its person and its outcome. Only the listed commands are not logged.</summary>
internal sealed partial class CommandLog : IDisposable
{
    private const int MaxText = 8192;

    // These change nothing, or are processes that log what they do.
    private static readonly string[] Unlogged =
    [
        "status",
        "ready",
        "doctor",
        "logs",
        "usage",
        "trail",
        "config",
        "supervise",
        "serve",
        "dev",
        "console run",
        "kms domain-keys",
    ];
    private static readonly string[] Reading = ["list", "describe", "show", "get", "csr", "certificates", "servers", "partners", "snippet", "access"];

    // The only option whose value is a secret.
    private const string Token = "--token";

    private readonly Layout _layout;
    private readonly JsonObject _event;
    private readonly string _name;
    private FileStream? _file;

    private CommandLog(Layout layout, JsonObject logged, string name)
    {
        _layout = layout;
        _event = logged;
        _name = name;
    }

    /// <summary>Null while no logged command runs.</summary>
    public static CommandLog? Current { get; private set; }

    // The kernel keeps the id with which a person has logged in, also through sudo and su.
    private static string Person
    {
        get
        {
            var id = File.Exists("/proc/self/loginuid") ? File.ReadAllText("/proc/self/loginuid") : null;
            if (id is null || id == $"{uint.MaxValue}")
            {
                return Environment.GetEnvironmentVariable("SUDO_USER") ?? (DeploymentOwner.WasRoot ? "root" : Environment.UserName);
            }

            return File.ReadLines("/etc/passwd").Select(line => line.Split(':')).FirstOrDefault(user => user.ElementAtOrDefault(2) == id)?[0] ?? $"uid-{id}";
        }
    }

    public static bool IsLogged(string command) =>
        !Unlogged.Any(name => $"{command} ".StartsWith($"{name} ", StringComparison.Ordinal)) && !Reading.Contains(command.Split(' ')[^1].Split('-')[0]);

    public static CommandLog? Begin(ParseResult parsed)
    {
        var name = CalledCommand.NameOf(parsed.CommandResult);
        if (
            parsed.Action != parsed.CommandResult.Command.Action
            || !parsed.CommandResult.Command.Options.Contains(CommandLineOptions.Directory)
            || !IsLogged(name)
            || parsed.GetValue(Jobs.UpgradeCommand.Check)
        )
        {
            return null;
        }

        Requester.OfProcess = $"the operator {Person}";
        var logged = CallLog.EventOf(Person, "Command", NameOf(name), [], TimeProvider.System.GetUtcNow());
        logged["additionalEventData"] = new JsonObject
        {
            ["command"] = Cut(PasswordInUrl().Replace($"strongroom {name} {string.Join(' ', WordsOf(parsed.CommandResult))}".TrimEnd(), "://…@")),
            ["began"] = EventWriter.TimeText(TimeProvider.System.GetUtcNow()),
            ["systemUser"] = Environment.UserName,
            ["machine"] = Environment.MachineName,
        };
        logged["errorCode"] = "OutcomeUnknown";
        logged["errorMessage"] = "The command was interrupted.";
        Current = new(parsed.Layout(), logged, $"strongroom {name}");
        Current.Write();
        return Current;
    }

    /// <summary>Gives the event the name and the members of the IAM operation that the command runs.</summary>
    public void Describe(string operation, string? account, Dictionary<string, string> input)
    {
        _event["eventSource"] = "iam.amazonaws.com";
        _event["eventName"] = operation;
        _event["recipientAccountId"] = Cut(account ?? "");
        _event["requestParameters"] = MembersOf(input.Where(member => member.Key != "AccessKeyId" || LoggedCaller.IsKeyId(member.Value)));
    }

    /// <summary>Names the existing user whom the command changes. The event keeps the name even if the command fails halfway.</summary>
    public void Concern(string user) => _event["requestParameters"] = new JsonObject { ["userName"] = Cut(user) };

    public void Answer(Dictionary<string, string> output) =>
        _event["responseElements"] = MembersOf(output.Where(member => member.Key is "AccessKeyId" or "AccountId" or "Arn"));

    /// <summary>Call this when the command has ended by itself. If it has failed, its options and its error are left out, because they can contain a misplaced secret.</summary>
    public void End(int exitCode)
    {
        _event.Remove("errorMessage");
        _event["eventTime"] = EventWriter.TimeText(TimeProvider.System.GetUtcNow());
        if (exitCode == 0)
        {
            _event.Remove("errorCode");
        }
        else
        {
            _event["errorCode"] = "CommandFailed";
            _event["additionalEventData"]!["command"] = _name;
        }

        Write();
    }

    public void Dispose() => _file?.Dispose();

    [GeneratedRegex("://[^/ ]*@")]
    private static partial Regex PasswordInUrl();

    private static string NameOf(string command) => string.Concat(command.Split(' ', '-').Select(word => char.ToUpperInvariant(word[0]) + word[1..]));

    private static string Cut(string text) => string.Concat(text.EnumerateRunes().Take(MaxText));

    private static JsonObject MembersOf(IEnumerable<KeyValuePair<string, string>> members) =>
        new(members.Select(member => KeyValuePair.Create(char.ToLowerInvariant(member.Key[0]) + member.Key[1..], (JsonNode?)Cut(member.Value))));

    private static IEnumerable<string> WordsOf(CommandResult command) =>
        command.Children.SelectMany(child =>
            child is OptionResult { Implicit: false, Option.Name: Token } ? [Token, "…"] : CalledCommand.WordsOf(child).Select(ShellWord.Quote)
        );

    // A full disk must not keep anybody from stopping or repairing a deployment. `init` and its like create DIR, so they are logged when they end.
    private void Write()
    {
        try
        {
            if (_file is not null)
            {
                CommandEvents.Write(_file, _event);
            }
            else if (DeploymentFile.Exists(_layout))
            {
                _file = new CommandEvents(_layout).Begin(_event);
            }
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            if (_event["errorCode"] is null)
            {
                Screen.Warning($"This command is not in the trail: {failed.Message}");
            }
        }
    }
}
