using System.CommandLine.Parsing;
using Strongroom.AdminCli.Quickstart;
using Strongroom.Deployment.Processes;

namespace Strongroom.AdminCli.Terminal;

/// <summary>Options that many commands share.</summary>
internal static class CommandLineOptions
{
    public const string DefaultDirectory = ".strongroom";

    // The directory of the service that the packages install.
    private const string InstalledDirectory = "/var/lib/strongroom";

    public static Option<string> Directory { get; } =
        new("--dir", "-d")
        {
            Description = "the deployment's directory (default: $STRONGROOM_DIR, then .strongroom, then that of the installed service)",
            HelpName = "DIR",
            // Quickstart creates a deployment for trying things out, so it never uses the directory of the installed service.
            DefaultValueFactory = result => FindDirectory(mayBeInstalled: result.Parent?.Parent is not CommandResult { Command.Name: QuickstartCommand.Name }),
        };

    public static Option<bool> Json { get; } = new("--json") { Description = "print one JSON document" };

    /// <summary>The same option for commands that print a log.</summary>
    public static Option<bool> JsonLines { get; } = new("--json") { Description = "print each entry as a line of JSON" };

    /// <summary>The same option for commands that print only JSON, so that scripts can pass it to every command that prints data.</summary>
    public static Option<bool> AlwaysJson { get; } = new("--json") { Description = "changes nothing: this command always prints JSON" };

    /// <summary>Adds the other names of the option for a user. Tools of AWS and CloudHSM use three names for it, and people try all of them.</summary>
    public static Option<string> WithOtherNames(this Option<string> user)
    {
        foreach (var name in new[] { "--user", "--name", "--username" }.Where(name => name != user.Name))
        {
            user.Aliases.Add(name);
        }

        return user;
    }

    public static Layout Layout(this ParseResult parsed) =>
        new(parsed.GetValue(Directory)!) { EtcdUserName = Environment.GetEnvironmentVariable(EtcdUser.Variable) };

    /// <summary>Creates a command. Its help shows its purpose, and an example at the end.</summary>
    public static Command Command(string name, string purpose, string example, Func<ParseResult, CancellationToken, Task<int>> run, params Option[] options)
    {
        var command = ExampleHelp.Add(new Command(name, purpose), example);
        foreach (var option in options)
        {
            command.Add(option);
        }

        command.SetAction(run);
        return command;
    }

    /// <summary>Returns the directory for a command line that names none.</summary>
    public static string FindDirectory(bool mayBeInstalled)
    {
        if (Environment.GetEnvironmentVariable(OwnCommand.DirectoryVariable) is { Length: > 0 } named)
        {
            return named;
        }

        if (mayBeInstalled && !System.IO.Directory.Exists(DefaultDirectory) && System.IO.Directory.Exists(InstalledDirectory))
        {
            return InstalledDirectory;
        }

        return DefaultDirectory;
    }
}
