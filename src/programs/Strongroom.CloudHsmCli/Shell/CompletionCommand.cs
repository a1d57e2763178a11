using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Shell;

/// <summary>completion: prints the file with which a shell completes this program's commands and options.</summary>
internal static class CompletionCommand
{
    public static IEnumerable<Command> CreateAll(CommandShell shell) =>
        ShellCompletion
            .Of("cloudhsm-cli")
            .Select(row =>
                shell.DefineStream(row.Shell, $"Completion for {row.Shell}. Example: {row.Example}", call => call.Shell.Output.WriteLineAsync(row.Script))
            );
}
