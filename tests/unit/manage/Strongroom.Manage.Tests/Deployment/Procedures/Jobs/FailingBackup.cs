using Strongroom.Deployment;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Manage.Tests.Deployment.Procedures.Jobs;

/// <summary>Skips the steps of a job, and fails each backup when it begins. A real one waits for a second.</summary>
internal sealed class FailingBackup(Problem problem) : IProgress<ProgressReport>, IProcedureHook
{
    public const string Cause = "The backup has failed.";

    private readonly ChosenSteps _steps = new();

    public string Printed => _steps.Printed;

    public void Report(ProgressReport value)
    {
        if (value is { Kind: ProgressKind.StepBegan, Text: "backing up" })
        {
            throw new RefusalException(Cause, problem);
        }

        _steps.Report(value);
    }

    public Procedure Wrap(Procedure procedure) => _steps.Wrap(procedure);
}
