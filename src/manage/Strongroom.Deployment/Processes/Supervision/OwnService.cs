using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Processes.Supervision;

/// <summary>For deployments that a systemd service runs. The service must start them, not the commands of this program.</summary>
public static class OwnService
{
    // If the supervisor has died, systemd starts it again within a second, or later if the machine is busy.
    private static readonly TimeSpan StartsWithin = TimeSpan.FromSeconds(5);

    /// <summary>Returns the command that starts all HSMs of a deployment.</summary>
    public static string StartCommand(string directory) =>
        ServiceUnit.FindEnabled(new Layout(directory)) is { } service ? $"systemctl start {service}" : OwnCommand.Of("up", "--dir", directory);

    /// <summary>Requires that the deployment's systemd service, if it has one, is running. Call this before starting
    /// HSMs, which would otherwise run without the service's limits and sandbox.</summary>
    /// <exception cref="RefusalException">The deployment has a service that is not running.</exception>
    public static async Task RequireAsync(Layout layout, TimeProvider time, CancellationToken cancel)
    {
        if (ServiceUnit.FindEnabled(layout) is { } service && !await new SupervisorControl(layout, time).AnswersAsync(StartsWithin, cancel))
        {
            throw new RefusalException($"The service {service} runs {layout.Root}, and it is not started. As root, run:", StartCommand(layout.Root));
        }
    }
}
