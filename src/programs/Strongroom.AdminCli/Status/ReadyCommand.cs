using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.ServiceHost.Monitoring;

namespace Strongroom.AdminCli.Status;

/// <summary><c>strongroom ready</c> is for probes. Unlike <c>status</c>, it fails only if calls to this machine fail.</summary>
internal static class ReadyCommand
{
    private static readonly Option<bool> Container = new("--container")
    {
        Description =
            "for a container's health check: one active HSM is enough, an outage of the store does not count, and `strongroom dev` is found in any folder",
    };

    public static Command Create() =>
        DeploymentCommand.Create(
            "ready",
            "Exit with 0 if this machine's HSMs, its AWS endpoint and its KMS serve. For probes: it asks no other machine.",
            "strongroom ready",
            RunAsync,
            Container
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var isContainer = parsed.GetValue(Container);
        var layout = isContainer ? ContainerHealth.FindDeployment(parsed.Layout()) : parsed.Layout();
        var facts = await DeploymentHealth.ReaderOf(layout).ReadOwnAsync(cancel);
        var obstacle = isContainer ? ContainerHealth.FindObstacle(facts.Status, facts.Diagnose()) : facts.Diagnose().FindObstacle(Calls.Hsm | Calls.Aws);
        Screen.Line(obstacle is null ? "ready" : $"not ready: {obstacle.Text}");
        return obstacle is null ? 0 : 1;
    }
}
