using Strongroom.AdminCli.Supervision;
using Strongroom.AdminCli.Tests.Hsms;
using Strongroom.AdminCli.Tests.Terminal;

namespace Strongroom.AdminCli.Tests.Clusters;

internal static class ScriptedHsmProgram
{
    /// <summary>Runs a command line whose calls of <c>strongroom-hsm</c> go to <paramref name="machine"/>.</summary>
    public static Task<Printed> RunAsync(AnsweringMachine machine, string line)
    {
        // Printed resets this when the command has ended.
        TerminalHsmCommands.Simulated = machine;
        return Printed.RunAsync(machine.Layout.Root, line);
    }
}
