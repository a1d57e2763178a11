using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Setup.Development;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>
/// A container is healthy while one HSM is active, and its endpoint and KMS have no fault of their own. Some engines restart an unhealthy container, which
/// seals its HSMs. So an outage of the store, or another sealed HSM, does not count.
/// </summary>
public static class ContainerHealth
{
    private const ulong StartSeconds = 60;

    private static readonly FindingKind[] ServerFaults = [FindingKind.ServersDown, FindingKind.EndpointFailing, FindingKind.KmsFailing];

    /// <summary>Returns the named deployment if it is for production. Otherwise prefers a running <c>dev</c>.</summary>
    public static Layout FindDeployment(Layout named)
    {
        var isProduction = DeploymentFile.Exists(named) && !DevelopmentMode.IsOn(named);
        return isProduction ? named : FindDevelopment() ?? named;
    }

    /// <returns>Null if the container is healthy.</returns>
    public static Finding? FindObstacle(DeploymentStatus status, FindingList findings)
    {
        if (status.IsDevelopment || !status.Hsms.Any(hsm => hsm.State == HsmRunState.Active))
        {
            return findings.FindObstacle(Calls.Hsm | Calls.Aws);
        }

        // Servers that don't answer may just be overloaded. So that counts as a fault only while the container starts.
        var isStarting = status.Hsms.All(hsm => hsm.UptimeSeconds < StartSeconds);
        var silence = isStarting ? findings.OfKinds(FindingKind.ServersSilent).FirstOrDefault() : null;
        bool StopsServers(Finding fault) => fault.Stops.HasFlag(Calls.Aws) && ServerFaults.Contains(fault.Kind);
        return silence ?? findings.AtLeast(Severity.Fault).FirstOrDefault(StopsServers);
    }

    // Finds the folder of a running `strongroom dev`, which may be temporary, from its HSM's --state DIR/hsms/HSM.
    private static Layout? FindDevelopment()
    {
        using var hsm = ProcessHandle.FindByCommandLine(Path.GetFileName(InstalledPrograms.Hsm), ["--exit-with-parent", "--development"]);
        var stateFolder = hsm?.CommandLine.SkipWhile(word => word != "--state").ElementAtOrDefault(1);
        return stateFolder is null ? null : new Layout(Path.Combine(stateFolder, "..", ".."));
    }
}
