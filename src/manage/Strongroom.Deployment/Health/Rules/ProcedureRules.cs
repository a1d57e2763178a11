using Strongroom.Deployment.Health.Findings;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>The rules for an interrupted procedure.</summary>
internal static class ProcedureRules
{
    public static Finding Unfinished(string command, string lastStep, string toContinue) =>
        new(
            FindingKind.ProcedureUnfinished,
            command,
            $"`strongroom {command}` has not finished. Its last step was to {lastStep}",
            $"{HintFor(command)}To continue, run:\n{toContinue}"
        )
        {
            Origin = toContinue,
        };

    /// <summary>Returns a line to print before the command, or an empty text. The journal names the admins of the last run, who may have been too few.</summary>
    public static string HintFor(string command) =>
        command is "restore" or "machine recover"
            ? "Each admin who must approve needs one --as. Add any that are missing, and correct any name that was refused.\n"
            : "";

    /// <summary>Gives the procedure's cause and step to a fault that it has left. Its own finding is only a warning, so it can't replace the fault.</summary>
    public static Finding Explain(Finding found, Finding[] checks)
    {
        var isBeforeStart = found.Kind == FindingKind.NoHsm || found.Kind == FindingKind.NotRunning;
        var procedure = Array.Find(checks, one => one.Kind == FindingKind.ProcedureUnfinished && (isBeforeStart || one.Origin == found.Origin));
        if (procedure?.Origin is null)
        {
            return found;
        }

        // The procedure may be old, or belong to only one of the clusters.
        var otherwise = found.Kind == FindingKind.NotRunning ? $"\nTo only start Strongroom, run:\n{found.Remedy}" : "";
        return found with { Text = $"{found.Text.TrimEnd('.')}. {procedure.Text}", Remedy = procedure.Remedy + otherwise, Origin = procedure.Origin };
    }
}
