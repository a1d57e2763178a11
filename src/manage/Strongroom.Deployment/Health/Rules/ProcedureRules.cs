using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Moving;
using Strongroom.Deployment.Procedures;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>The rules for an interrupted procedure.</summary>
internal static class ProcedureRules
{
    public static Finding DescribeUnfinished(string command, string lastStep, string toContinue) =>
        new(
            FindingKind.ProcedureUnfinished,
            command,
            $"`strongroom {command}` has not finished. Its last step was to {lastStep}",
            $"{HintFor(command)}To continue, run:\n{toContinue}"
        )
        {
            Origin = toContinue,
        };

    /// <summary>Returns a fault for an interrupted change of address that has begun to move the member of etcd. That change can't be undone.</summary>
    public static IEnumerable<Finding> CheckBegunMove(Layout layout, JournalEntry entry)
    {
        if (entry.Command == MachineMove.Command && MachineList.Find(layout) is { } list && new NextIdentity(list.Files).IsInUse)
        {
            var toContinue = entry.CommandToContinue(layout);
            yield return DescribeUnfinished(entry.Command, entry.Step, toContinue) with
            {
                Kind = FindingKind.CommandUnfinished,
                Summary = FindingKind.CommandUnfinished.Meaning,
                Remedy = $"To continue, run:\n{toContinue}",
            };
        }
    }

    /// <summary>Returns advice to print before the command that continues a procedure, or "".</summary>
    /// <remarks>The printed command repeats the last run's options, which may have named too few admins.</remarks>
    public static string HintFor(string command) =>
        command switch
        {
            "restore" or "machine recover" => "Each admin who must approve needs one --as. Add any that are missing, and correct any name that was refused.\n",
            MachineMove.Command => "If admins have rejected the change, undo it: run the command with the machine's present address.\n",
            _ => "",
        };

    /// <summary>If an unfinished procedure has caused a fault, adds its text and remedy to that fault.</summary>
    /// <remarks>The procedure's own finding is only a warning, so it can't replace the fault.</remarks>
    public static Finding AddProcedureAsCause(Finding finding, Finding[] checks)
    {
        // If nothing runs, any unfinished procedure can be the cause. Otherwise, both must have the same Origin.
        var isBeforeStart = finding.Kind == FindingKind.NoHsm || finding.Kind == FindingKind.NotRunning;
        bool CanBeCause(Finding check) => isBeforeStart || check.Origin == finding.Origin;
        var procedure = Array.Find(checks, check => check.Kind == FindingKind.ProcedureUnfinished && CanBeCause(check));
        if (procedure?.Origin is null)
        {
            return finding;
        }

        // Also say how to just start Strongroom, because the procedure may be old or concern only one cluster.
        var howToOnlyStart = finding.Kind == FindingKind.NotRunning ? $"\nTo only start Strongroom, run:\n{finding.Remedy}" : "";
        return finding with { Text = $"{finding.Text.TrimEnd('.')}. {procedure.Text}", Remedy = procedure.Remedy + howToOnlyStart, Origin = procedure.Origin };
    }
}
