using System.CommandLine.Parsing;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Strongroom.Aws.Logging;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.AdminCli.Trail;

/// <summary>Logs the command of this process, with its options, its person and its outcome. Only the listed commands are not logged.</summary>
/// <param name="logged">The event, which grows while the command runs.</param>
internal sealed partial class CommandLog(Layout layout, JsonObject logged, string commandName) : IDisposable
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
        "cluster certificate export",
    ];
    private static readonly string[] ReadOnlyVerbs = ["list", "show", "describe"];

    // The only option whose value is a secret.
    private const string Token = "--token";

    private FileStream? _file;

    /// <summary>Null while no logged command runs.</summary>
    public static CommandLog? Current { get; private set; }

    // The kernel keeps the id with which a person has logged in, also through sudo and su.
    private static string OperatorName
    {
        get
        {
            var id = File.Exists("/proc/self/loginuid") ? File.ReadAllText("/proc/self/loginuid") : null;
            if (id is null || id == $"{uint.MaxValue}") // the kernel's value if nobody has logged in
            {
                return Environment.GetEnvironmentVariable("SUDO_USER") ?? (DeploymentOwner.WasStartedByRoot ? "root" : Environment.UserName);
            }

            var accounts = File.ReadLines("/etc/passwd").Select(line => line.Split(':'));
            return accounts.FirstOrDefault(fields => fields.ElementAtOrDefault(2) == id)?[0] ?? $"uid-{id}";
        }
    }

    /// <summary>False for commands and groups in <see cref="Unlogged"/>, and for list, show and describe.</summary>
    public static bool IsLogged(string command)
    {
        var isExempt = Unlogged.Any(name => $"{command} ".StartsWith($"{name} ", StringComparison.Ordinal));
        return !isExempt && !ReadOnlyVerbs.Contains(command.Split(' ')[^1]);
    }

    /// <summary>Logs the command with the outcome "interrupted". <see cref="End"/> writes the real outcome.</summary>
    /// <returns>Null for a command that is not logged.</returns>
    public static CommandLog? Begin(ParseResult parsed)
    {
        var name = CalledCommand.NameOf(parsed.CommandResult);
        var command = parsed.CommandResult.Command;
        var runsInDeployment = parsed.Action == command.Action && command.Options.Contains(CommandLineOptions.Directory);
        if (!runsInDeployment || !IsLogged(name) || parsed.GetValue(Jobs.UpgradeCommand.Check))
        {
            return null;
        }

        Requester.OfProcess = $"the operator {OperatorName}";
        var newEvent = CallLog.CreateInternalEvent(OperatorName, "Command", EventName.Of(name), [], TimeProvider.System.GetUtcNow());
        var commandLine = $"strongroom {name} {string.Join(' ', WordsOf(parsed.CommandResult))}".TrimEnd();
        newEvent["additionalEventData"] = new JsonObject
        {
            ["command"] = Truncate(PasswordInUrl().Replace(commandLine, "://…@")),
            ["began"] = EventWriter.TimeText(TimeProvider.System.GetUtcNow()),
            ["systemUser"] = Environment.UserName,
            ["machine"] = Environment.MachineName,
        };
        newEvent["errorCode"] = "OutcomeUnknown";
        newEvent["errorMessage"] = "The command was interrupted.";
        Current = new(parsed.Layout(), newEvent, $"strongroom {name}");
        Current.Write();
        return Current;
    }

    /// <summary>Records the IAM operation and its input. A malformed AccessKeyId is left out.</summary>
    public void RecordIamInput(string operation, string? account, Dictionary<string, string> input)
    {
        logged["eventSource"] = "iam.amazonaws.com";
        logged["eventName"] = operation;
        logged["recipientAccountId"] = Truncate(account ?? "");
        logged["requestParameters"] = ToCamelCaseJson(input.Where(member => member.Key != "AccessKeyId" || LoggedCaller.IsKeyId(member.Value)));
    }

    /// <summary>Adds the name of the affected user to the event. It stays there even if the command fails.</summary>
    public void RecordAffectedUser(string user) => logged["requestParameters"] = new JsonObject { ["userName"] = Truncate(user) };

    /// <summary>Records the ids that an IAM operation returns. Other members, such as secrets, are left out.</summary>
    public void RecordIamOutput(Dictionary<string, string> output) =>
        logged["responseElements"] = ToCamelCaseJson(output.Where(member => member.Key is "AccessKeyId" or "AccountId" or "Arn"));

    /// <summary>Logs the outcome. The options of a failed command are removed: they may contain a secret.</summary>
    public void End(int exitCode)
    {
        logged.Remove("errorMessage");
        logged["eventTime"] = EventWriter.TimeText(TimeProvider.System.GetUtcNow());
        if (exitCode == 0)
        {
            logged.Remove("errorCode");
        }
        else if (exitCode == Completeness.IncompleteExitCode)
        {
            // The command has done its part, such as entering one share.
            logged.Remove("errorCode");
            logged["additionalEventData"]!["incomplete"] = true;
        }
        else
        {
            logged["errorCode"] = "CommandFailed";
            logged["additionalEventData"]!["command"] = commandName;
        }

        Write();
    }

    public void Dispose() => _file?.Dispose();

    [GeneratedRegex("://[^/ ]*@")]
    private static partial Regex PasswordInUrl();

    private static string Truncate(string text) => string.Concat(text.EnumerateRunes().Take(MaxText));

    private static JsonObject ToCamelCaseJson(IEnumerable<KeyValuePair<string, string>> members)
    {
        static string CamelCase(string name) => char.ToLowerInvariant(name[0]) + name[1..];
        return new(members.Select(pair => KeyValuePair.Create(CamelCase(pair.Key), (JsonNode?)Truncate(pair.Value))));
    }

    // Returns the typed arguments and options for the log, with the secret value of --token hidden.
    private static IEnumerable<string> WordsOf(CommandResult command) =>
        CalledCommand
            .ListGiven(command)
            .SelectMany(child =>
                child is OptionResult { Implicit: false, Option.Name: Token } ? [Token, "…"] : CalledCommand.WordsOf(child).Select(ShellWord.Quote)
            );

    // Writes the event, before and after the command. For `init`, the deployment exists only at the second call.
    // A write error is only a warning, because a full disk must not block stopping or repairing a deployment.
    private void Write()
    {
        try
        {
            if (_file is not null)
            {
                CommandEvents.Write(_file, logged);
            }
            else if (DeploymentFile.Exists(layout))
            {
                _file = new CommandEvents(layout).Begin(logged);
            }
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            var hasCommandSucceeded = logged["errorCode"] is null;
            if (hasCommandSucceeded)
            {
                Screen.Warning($"This command is not in the trail: {failed.Message}");
            }
        }
    }
}
