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

    /// <summary>Makes <c>--help</c> of every command show its example.</summary>
    public static void Install(RootCommand root)
    {
        var help = root.Options.OfType<HelpOption>().Single();
        help.Action = new ExampleHelp((HelpAction)help.Action!);
    }

    public override int Invoke(ParseResult parseResult)
    {
        var output = parseResult.InvocationConfiguration.Output;
        var isRoot = parseResult.CommandResult.Command is RootCommand;
        using var text = new StringWriter();
        parseResult.InvocationConfiguration.Output = isRoot ? text : output;
        parseResult.CommandResult.Command.Hidden = false; // Otherwise the library prints nothing.
        var code = usual.Invoke(parseResult);
        parseResult.InvocationConfiguration.Output = output;
        if (isRoot)
        {
            var visible = parseResult.CommandResult.Command.Subcommands.Where(command => !command.Hidden).Select(command => command.Name);
            output.Write(CommandGroups.Arrange(text.ToString(), visible, isForTerminal: !Console.IsOutputRedirected));
        }

        if (Examples.TryGetValue(parseResult.CommandResult.Command, out var example))
        {
            Screen.Line($"Example:\n  {example}\n");
        }

        return code;
    }
}
