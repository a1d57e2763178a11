using System.Collections;
using Strongroom.Deployment.Processes;

namespace Strongroom.AdminCli.Supervision;

/// <summary>Lets the supervisor run the installed program in its own process. So systemd and a container keep their main process.</summary>
internal static class RenewedProcess
{
    private const string Variable = "STRONGROOM_RENEWED";

    /// <summary>Whether this process has run another program before, whose children it still has.</summary>
    public static bool IsCurrentProcess { get; } = Environment.GetEnvironmentVariable(Variable) == $"{Environment.ProcessId}";

    /// <summary>Replaces this process by the installed program (exec). If that fails, returns the cause.</summary>
    public static string ExecInstalledProgram(OwnUnit? unit, params string[] arguments)
    {
        var variables = Environment.GetEnvironmentVariables();
        variables[Variable] = $"{Environment.ProcessId}";
        if (unit is not null)
        {
            variables[OwnUnit.Variable] = unit.Start;
        }

        var program = InstalledPrograms.Strongroom;
        return ProcessImage.Replace(program, [program, .. arguments], variables.Cast<DictionaryEntry>().Select(entry => $"{entry.Key}={entry.Value}"));
    }
}
