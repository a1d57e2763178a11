using Strongroom.Deployment.Status;

namespace Strongroom.AdminCli.Status;

/// <summary><c>strongroom ready</c> is for probes. Unlike <c>status</c>, it does not depend on other machines, backups or certificates.</summary>
internal static class ReadyCommand
{
    public static Command Create() =>
        CommandLineOptions.Command(
            "ready",
            "Exit with 0 if this machine's HSMs, its AWS endpoint and its KMS serve. For probes: it asks no other machine.",
            "strongroom ready",
            RunAsync,
            CommandLineOptions.Directory
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var obstacle = await new StatusReader(parsed.Layout()).FindObstacleAsync(cancel);
        Screen.Line(obstacle is null ? "ready" : $"not ready: {obstacle}");
        return obstacle is null ? 0 : 1;
    }
}
