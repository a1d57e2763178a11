using System.CommandLine.Parsing;
using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Init;
using Strongroom.AdminCli.Quickstart;
using Strongroom.Deployment.Processes;

namespace Strongroom.AdminCli.Terminal;

/// <summary>Options that many commands share.</summary>
internal static class CommandLineOptions
{
    public const string DefaultDirectory = ".strongroom";

    public static Option<string> Directory { get; } =
        new("--dir", "-d")
        {
            Description = "the deployment's directory (default: $STRONGROOM_DIR, then .strongroom, then that of the installed service)",
            HelpName = "DIR",
            DefaultValueFactory = result => FindDirectory((result.Parent?.Parent as CommandResult)?.Command),
        };

    public static Option<bool> Json { get; } = new("--json") { Description = "print one JSON document" };

    /// <summary>The same option for commands that print a log.</summary>
    public static Option<bool> JsonLines { get; } = new("--json") { Description = "print each entry as a line of JSON" };

    /// <summary>The same option for commands that print only JSON, so that scripts can pass it to every command that prints data.</summary>
    public static Option<bool> AlwaysJson { get; } = new("--json") { Description = "changes nothing: this command always prints JSON" };

    public static Layout Layout(this ParseResult parsed) =>
        new(parsed.GetValue(Directory)!) { EtcdUserName = Environment.GetEnvironmentVariable(EtcdUser.Variable) };

    /// <summary>Returns the cluster that --cluster names, or else the deployment's only one.</summary>
    public static DeployedCluster FindCluster(this ParseResult parsed) => new ClusterControl(parsed.Layout()).Find(parsed.GetValue(ClusterCommand.Cluster));

    public static bool WantsJson(this ParseResult parsed) => parsed.GetValue(Json) || Results.IsRedirected;

    /// <summary>Whether the user has typed the option. A default value does not count.</summary>
    public static bool IsGiven(this ParseResult parsed, Option option) => parsed.GetResult(option) is { Implicit: false };

    /// <summary>Creates a command. Its help shows its purpose, and an example at the end.</summary>
    public static Command Command(string name, string purpose, string example, Func<ParseResult, CancellationToken, Task<int>> run, params Symbol[] options)
    {
        var command = ExampleHelp.Add(new Command(name, purpose), example);
        Array.ForEach([.. options.OfType<Option>()], command.Add);
        Array.ForEach([.. options.OfType<Argument>()], command.Add);
        command.SetAction((parsed, cancel) => Answer.RunAsync(() => name == "list" ? LocalCopies.ListAsync(parsed, run, cancel) : run(parsed, cancel)));
        return command;
    }

    /// <summary>Creates a command that exits with 0 unless it throws, or its <see cref="Answer"/> lacks something.</summary>
    public static Command Command(string name, string purpose, string example, Func<ParseResult, CancellationToken, Task> run, params Symbol[] options)
    {
        return Command(name, purpose, example, RunWithExitCodeAsync, options);

        async Task<int> RunWithExitCodeAsync(ParseResult parsed, CancellationToken cancel)
        {
            await run(parsed, cancel);
            return 0;
        }
    }

    /// <summary>Creates a synchronous command that exits with 0 unless it throws, or its <see cref="Answer"/> lacks something.</summary>
    public static Command Command(string name, string purpose, string example, Action<ParseResult> run, params Symbol[] options)
    {
        return Command(name, purpose, example, RunWithExitCodeAsync, options);

        Task<int> RunWithExitCodeAsync(ParseResult parsed, CancellationToken cancel)
        {
            run(parsed);
            return Task.FromResult(0);
        }
    }

    /// <summary>Returns the deployment's directory if --dir is not given.</summary>
    /// <param name="mayBeInstalled">Whether the installed service's directory may be chosen.</param>
    /// <param name="createsInstalled">Whether to choose it even if it is missing: the command creates it.</param>
    public static string FindDirectory(bool mayBeInstalled, bool createsInstalled = false)
    {
        if (Environment.GetEnvironmentVariable(OwnCommand.DirectoryVariable) is { Length: > 0 } named)
        {
            return named;
        }

        var hasServiceHome = createsInstalled || System.IO.Directory.Exists(ServiceUnit.Home);
        var usesServiceHome = mayBeInstalled && hasServiceHome && !System.IO.Directory.Exists(DefaultDirectory);
        return usesServiceHome ? ServiceUnit.Home : DefaultDirectory;
    }

    // Returns the default of --dir. Quickstart is only for trials, so it never uses the installed service's directory.
    private static string FindDirectory(Command? command)
    {
        var setsMachineUp = command is not null && ServiceHandOver.AppliesTo(command) && Environment.IsPrivilegedProcess;
        var createsInstalled = setsMachineUp && ServiceUnit.FindInstalled(new(ServiceUnit.Home)) is not null;
        return FindDirectory(mayBeInstalled: command?.Name != QuickstartCommand.Name, createsInstalled);
    }
}
