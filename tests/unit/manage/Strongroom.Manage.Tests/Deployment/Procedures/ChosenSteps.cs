using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Manage.Tests.Deployment.Procedures;

/// <summary>Lets a command run only the named steps of its procedure, without a journal. It also collects the progress reports.</summary>
internal sealed class ChosenSteps(params string[] names) : IProgress<ProgressReport>, IProcedureHook
{
    /// <summary>The command's procedure with all its steps.</summary>
    public Procedure Whole { get; private set; } = null!;

    public List<string> Lines { get; } = [];

    public string Printed => string.Join('\n', Lines);

    public void Report(ProgressReport value) => Lines.Add($"{value.Kind}: {value.Text}");

    public Procedure Wrap(Procedure procedure)
    {
        Whole = procedure;
        return procedure with { Steps = Array.FindAll(procedure.Steps, step => names.Contains(step.Name)), OptionsToContinue = null };
    }
}
