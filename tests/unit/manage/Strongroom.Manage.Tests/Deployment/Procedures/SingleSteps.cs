using Strongroom.Deployment;
using Strongroom.Deployment.Procedures;

namespace Strongroom.Manage.Tests.Deployment.Procedures;

/// <summary>Runs and asks single steps. A step is named by its id, or by its name if it has no id.</summary>
internal static class SingleSteps
{
    public static Task RunStepAsync(this Procedure procedure, string name) =>
        procedure.Steps.Single(step => (step.Id ?? step.Name) == name).Run(TestContext.Current.CancellationToken);

    public static async Task<string> ReadRefusalAsync(this Procedure procedure, string name) =>
        (await Assert.ThrowsAsync<RefusalException>(() => procedure.RunStepAsync(name))).Message;

    /// <summary>Lists the steps that don't count as done now.</summary>
    public static async Task<string> ListPendingAsync(this Procedure procedure)
    {
        List<string> pending = [];
        foreach (var step in procedure.Steps)
        {
            if (step.IsDone is null || !await step.IsDone(TestContext.Current.CancellationToken))
            {
                pending.Add(step.Id ?? step.Name);
            }
        }

        return string.Join(", ", pending);
    }

    public static string ListWithoutLock(this Procedure procedure) =>
        string.Join(", ", procedure.Steps.Where(step => !step.NeedsLock).Select(step => step.Id ?? step.Name));
}
