using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Shell;

/// <summary>completion: prints the file with which a shell completes this program's commands and options.</summary>
internal static class CompletionCommand
{
    public static IEnumerable<Command> CreateAll(CommandShell shell) =>
        from target in ShellCompletion.Of("cloudhsm-cli")
        let description = $"Completion for {target.Shell}. Example: {target.Example}"
        select shell.DefineStream(target.Shell, description, call => call.Shell.Output.WriteLineAsync(target.Script));
}
