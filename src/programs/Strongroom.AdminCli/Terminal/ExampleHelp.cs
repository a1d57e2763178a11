using System.Collections.Concurrent;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace Strongroom.AdminCli.Terminal;

/// <summary>Shows the standard help of a command, and below it the command's example.</summary>
internal sealed class ExampleHelp(HelpAction usual) : SynchronousCommandLineAction
{
    private static readonly ConcurrentDictionary<Command, string> Examples = [];

    public static T Add<T>(T command, string example)
        where T : Command
    {
        Examples[command] = example;
        return command;
    }

    /// <summary>Creates a group of commands, with the example of the first one.</summary>
    public static Command Group(string name, string purpose, params Command[] commands) => Group(name, purpose, Examples[commands[0]], commands);

    public static Command Group(string name, string purpose, string example, params Command[] commands)
    {
        var group = new Command(name, purpose);
        Array.ForEach(commands, group.Add);
        return Add(group, example);
    }

    /// <summary>Makes <c>--help</c> of every command show its example.</summary>
    public static void Install(RootCommand root)
    {
        var help = root.Options.OfType<HelpOption>().Single();
        help.Action = new ExampleHelp((HelpAction)help.Action!);
    }

    public override int Invoke(ParseResult parseResult)
    {
        var output = parseResult.InvocationConfiguration.Output;
        var command = parseResult.CommandResult.Command;
        var isRoot = command is RootCommand;
        using var rootHelp = new StringWriter(); // The root's help is captured, to replace its list of commands.
        parseResult.InvocationConfiguration.Output = isRoot ? rootHelp : output;
        command.Hidden = false; // The library prints no help for a hidden command.
        var exitCode = usual.Invoke(parseResult);
        parseResult.InvocationConfiguration.Output = output;
        if (isRoot)
        {
            var visible = command.Subcommands.Where(child => !child.Hidden).Select(child => child.Name);
            output.Write(CommandGroups.Arrange(rootHelp.ToString(), visible, isForTerminal: !Console.IsOutputRedirected));
        }

        if (Examples.TryGetValue(command, out var example))
        {
            Screen.Lines($"Example:\n  {example}\n");
        }

        return exitCode;
    }
}
