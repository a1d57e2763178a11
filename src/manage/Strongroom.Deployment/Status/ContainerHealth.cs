using Strongroom.Deployment.Development;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Processes;

namespace Strongroom.Deployment.Status;

/// <summary>A container is healthy while one HSM is active. Some engines restart an unhealthy container, which would seal that HSM too.</summary>
public static class ContainerHealth
{
    /// <returns>Null if the container is healthy.</returns>
    public static async Task<string?> FindObstacleAsync(Layout layout, CancellationToken cancel)
    {
        if (!File.Exists(layout.DeploymentFile) || DevelopmentMode.IsOn(layout))
        {
            return await new StatusReader(FindDevelopment() ?? layout).FindObstacleAsync(cancel);
        }

        var hsms = (await new StatusReader(layout).ReadHsmsAsync(cancel)).Hsms;
        return hsms.Any(hsm => hsm.State == HsmRunState.Active) ? null
            : hsms is [var first, ..] ? $"{first.Hsm} is {first.State.ToText()}: {first.Cause}"
            : "there is no HSM";
    }

    // `strongroom dev` may use a temporary folder.
    private static Layout? FindDevelopment()
    {
        using var hsm = ProcessHandle.Running(Path.GetFileName(InstalledPrograms.Hsm), ["--exit-with-parent", "--development"]);
        return hsm?.CommandLine.SkipWhile(word => word != "--state").ElementAtOrDefault(1) is { } state ? new Layout(Path.Combine(state, "..", "..")) : null;
    }
}
