using System.Collections;
using Strongroom.Deployment.Processes;

namespace Strongroom.AdminCli.Supervision;

/// <summary>Lets the supervisor run the installed program in its own process. So systemd and a container keep their main process.</summary>
internal static class RenewedProcess
{
    private const string Variable = "STRONGROOM_RENEWED";
    private const string UnitVariable = "STRONGROOM_UNIT_AT_START";

    /// <summary>Whether this process has run another program before, whose children it still has.</summary>
    public static bool IsCurrentProcess { get; } = Environment.GetEnvironmentVariable(Variable) == $"{Environment.ProcessId}";

    /// <summary>Returns the service whose main process this is, with the settings of the process's start. Null if there is none.</summary>
    public static OwnUnit? FindUnit() => IsCurrentProcess ? OwnUnit.FindRenewed(Environment.GetEnvironmentVariable(UnitVariable)) : OwnUnit.Find();

    /// <summary>Replaces this process by the installed program (exec). If that fails, returns the cause.</summary>
    public static string ExecInstalledProgram(OwnUnit? unit, params string[] arguments)
    {
        var variables = Environment.GetEnvironmentVariables();
        variables[Variable] = $"{Environment.ProcessId}";
        if (unit is not null)
        {
            variables[UnitVariable] = unit.Start;
        }

        var program = InstalledPrograms.Strongroom;
        return ProcessImage.Replace(program, [program, .. arguments], variables.Cast<DictionaryEntry>().Select(entry => $"{entry.Key}={entry.Value}"));
    }
}
