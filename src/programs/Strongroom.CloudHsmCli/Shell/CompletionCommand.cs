using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Shell;

/// <summary>completion: prints the file with which a shell completes this program's commands and options.</summary>
internal static class CompletionCommand
{
    public static IEnumerable<Command> CreateAll(CommandShell shell) =>
        ShellCompletion
            .Of("cloudhsm-cli")
            .Select(one =>
                shell.DefineStream(one.Shell, $"Completion for {one.Shell}. Example: {one.Example}", call => call.Shell.Output.WriteLineAsync(one.Script))
            );
}
