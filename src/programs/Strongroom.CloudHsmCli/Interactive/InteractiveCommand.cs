using Strongroom.CloudHsmCli.Terminal;

namespace Strongroom.CloudHsmCli.Interactive;

/// <summary>interactive: runs commands with one login until `quit`. Lines and answers can come from a pipe.</summary>
internal static class InteractiveCommand
{
    public static Command Create(CommandShell shell)
    {
        var command = new Command("interactive", "Run several commands with one login");
        command.SetAction((parsed, cancel) => RunAsync(shell, parsed.GetValue(CommonOptions.ClusterId), cancel));
        return command;
    }

    private static async Task<int> RunAsync(CommandShell shell, string? cluster, CancellationToken cancel)
    {
        shell.IsInteractive = true;
        shell.DefaultCluster = cluster;
        var root = CommandTree.Create(shell);
        root.Subcommands.Single(command => command.Name == "interactive").Hidden = true;
        var history = new History();
        var editor = new LineEditor(history, text => [.. root.Parse(text).GetCompletions(text.Length).Select(item => item.Label)]);
        var status = 0;
        while (!cancel.IsCancellationRequested && ReadLine(shell, editor) is { } line)
        {
            history.Add(line);
            switch (SplitOrRefuse(shell, line))
            {
                case null: // The line can't be split, and the refusal is already printed.
                    status = 1;
                    break;
                case []:
                    break;
                case ["quit" or "exit"]:
                    return status;
                case ["help", .. var about]:
                    status = await CommandLineRun.RunAsync(root, shell, [.. about, "--help"]);
                    break;
                case ["interactive", ..]:
                    status = Envelope.Refuse(shell, "You are already in interactive mode");
                    break;
                case var words:
                    status = await CommandLineRun.RunAsync(root, shell, words);
                    break;
            }
        }

        return status;
    }

    private static string[]? SplitOrRefuse(CommandShell shell, string line)
    {
        try
        {
            return [.. WordSplitter.Split(line)];
        }
        catch (CommandRefusedException e)
        {
            Envelope.Refuse(shell, e.Message);
            return null;
        }
    }

    // As in a shell, a line that ends with a backslash continues on the next line.
    private static string? ReadLine(CommandShell shell, LineEditor editor)
    {
        var line = ReadPhysicalLine(editor, PromptText(shell));
        while (line is not null && WordSplitter.ContinuesOnNextLine(line))
        {
            line = line[..^1] + ReadPhysicalLine(editor, "> ");
        }

        return line;
    }

    private static string? ReadPhysicalLine(LineEditor editor, string prompt) =>
        Console.IsInputRedirected || Console.IsOutputRedirected ? Console.In.ReadLine() : editor.Read(prompt);

    private static string PromptText(CommandShell shell)
    {
        if (shell.Configuration.Clusters.Count == 1 || shell.DefaultCluster is not { Length: > 0 } cluster)
        {
            return "aws-cloudhsm > ";
        }

        return shell.Cluster(cluster).Login?.Name is { } user ? $"{user}@{cluster} > " : $"{cluster} > ";
    }
}
