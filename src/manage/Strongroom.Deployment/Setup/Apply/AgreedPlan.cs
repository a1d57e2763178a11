namespace Strongroom.Deployment.Setup.Apply;

/// <summary>Executes a plan only after the user has agreed to it. If the plan changes in the meantime, the user must agree again.</summary>
/// <param name="begin">Locks the deployment. Without the lock, other commands could change the deployment while the plan is made and executed.</param>
/// <param name="read">Makes the plan from the deployment's current state.</param>
/// <param name="agree">Shows a plan to the user, and returns whether the user agrees.</param>
public sealed class AgreedPlan(Func<Task<IDisposable>> begin, Func<Task<IReadOnlyList<PlannedStep>>> read, Func<IReadOnlyList<PlannedStep>, bool> agree)
{
    /// <param name="done">Called after each step.</param>
    /// <returns>Whether the deployment is now as wanted. False if the user did not agree.</returns>
    public async Task<bool> RunAsync(Action<PlannedStep> done, CancellationToken cancel)
    {
        // The lock is released while the user decides, so the plan can change meanwhile. Ask again until the current
        // plan is empty or is the one that the user has agreed to.
        string[] agreed = [];
        while (true)
        {
            IReadOnlyList<PlannedStep> plan;
            using (await begin())
            {
                plan = await read();
                if (plan.Count == 0 || plan.Select(step => step.Text).SequenceEqual(agreed))
                {
                    foreach (var step in plan)
                    {
                        await step.RunAsync(cancel);
                        done(step);
                    }

                    return true;
                }
            }

            if (!agree(plan))
            {
                return false;
            }

            agreed = [.. plan.Select(step => step.Text)];
        }
    }
}
