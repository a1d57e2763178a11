namespace Strongroom.AdminCli.Terminal;

/// <summary>Creates commands as <see cref="CommandLineOptions"/> does, with <c>--dir</c> as their first option.</summary>
internal static class DeploymentCommand
{
    public static Command Create(string name, string purpose, string example, Func<ParseResult, CancellationToken, Task<int>> run, params Symbol[] options) =>
        CommandLineOptions.Command(name, purpose, example, run, [CommandLineOptions.Directory, .. options]);

    public static Command Create(string name, string purpose, string example, Func<ParseResult, CancellationToken, Task> run, params Symbol[] options) =>
        CommandLineOptions.Command(name, purpose, example, run, [CommandLineOptions.Directory, .. options]);

    public static Command Create(string name, string purpose, string example, Action<ParseResult> run, params Symbol[] options) =>
        CommandLineOptions.Command(name, purpose, example, run, [CommandLineOptions.Directory, .. options]);
}
