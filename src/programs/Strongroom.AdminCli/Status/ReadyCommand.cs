using Strongroom.Deployment.Status;

namespace Strongroom.AdminCli.Status;

/// <summary><c>strongroom ready</c> is for probes. Unlike <c>status</c>, it does not depend on other machines, backups or certificates.</summary>
internal static class ReadyCommand
{
    private static readonly Option<bool> Container = new("--container")
    {
        Description = "for a container's health check: one active HSM is enough, and `strongroom dev` is found in any folder",
    };

    public static Command Create() =>
        CommandLineOptions.Command(
            "ready",
            "Exit with 0 if this machine's HSMs, its AWS endpoint and its KMS serve. For probes: it asks no other machine.",
            "strongroom ready",
            RunAsync,
            CommandLineOptions.Directory,
            Container
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var obstacle = await (
            parsed.GetValue(Container)
                ? ContainerHealth.FindObstacleAsync(parsed.Layout(), cancel)
                : new StatusReader(parsed.Layout()).FindObstacleAsync(cancel)
        );
        Screen.Line(obstacle is null ? "ready" : $"not ready: {obstacle}");
        return obstacle is null ? 0 : 1;
    }
}
