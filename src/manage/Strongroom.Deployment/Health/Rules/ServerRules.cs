using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Kms;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>The rules for the endpoint, the KMS and the other servers.</summary>
internal static class ServerRules
{
    public static IEnumerable<Finding> Find(HealthFacts facts) =>
        [.. CheckProcess(facts), .. CheckEachServer(facts.Layout, facts.Status, facts.Host), .. CheckEnrolledKmsServers(facts.Status)];

    // Says why the servers' process has not answered. Without an endpoint, the finding stops only XKS calls.
    private static IEnumerable<Finding> CheckProcess(HealthFacts facts)
    {
        var status = facts.Status;
        if (!status.AreServersSilent || status.ServersServe)
        {
            yield break;
        }

        const string Name = ServersProgram.Name;
        var logs = OwnCommand.In(facts.Layout, "logs", "--hsm", Name);
        Finding finding = status.Processes?.GetValueOrDefault(Name) switch
        {
            _ when status.SupervisorPid == 0 => new(FindingKind.ServersDown, Name, "the servers are not started", OwnService.StartCommand(status.Directory)),
            _ when facts.Host.IsServersUnitStopped => new(
                FindingKind.ServersDown,
                Name,
                "the servers' unit does not run",
                $"As root, run:\n{LauncherUnit.OfServers(facts.Layout).StartCommand(facts.Layout)}"
            ),
            { State: ChildState.Running } process => new(
                FindingKind.ServersSilent,
                Name,
                "the process of the servers runs, but has not answered",
                HostRules.AdviseWaitOrKill(process.Pid)
            ),
            { Cause: not "" } process => new(FindingKind.ServersDown, Name, $"the process of the servers {process.Cause}", logs),
            _ => new(FindingKind.ServersSilent, Name, "the servers have not answered", logs),
        };
        yield return status.Endpoint is null ? finding with { Stops = Calls.Xks } : finding;
    }

    private static Finding DescribeNotEnrolled(Layout layout) =>
        new(
            FindingKind.KmsFailing,
            ChildReport.KmsName,
            "the KMS does not serve: this KMS server was withdrawn, or is not enrolled in its cluster",
            $"If `strongroom kms server list` still lists it, run `strongroom kms rotate`.\nOtherwise, enrol it again:\n{OwnCommand.In(layout, "kms enable")}"
        );

    private static IEnumerable<Finding> CheckEachServer(Layout layout, DeploymentStatus status, HostFacts host)
    {
        if (status.Endpoint is { } endpoint)
        {
            yield return endpoint switch
            {
                { IsServing: true } => Finding.Passed($"AWS's APIs are served at {endpoint.Url}"),
                { Code: not null } => new(FindingKind.KeyFileMissing, ChildReport.EndpointName, $"the endpoint: {endpoint.Cause}"),
                _ => new(
                    FindingKind.EndpointFailing,
                    ChildReport.EndpointName,
                    $"the endpoint does not serve: {(endpoint.Cause is "" ? "it is starting" : endpoint.Cause)}"
                ),
            };
        }

        if (host.ToMoveEndpoint is { } commands)
        {
            yield return new(
                FindingKind.EndpointOnLoopback,
                ChildReport.EndpointName,
                $"a load balancer can't reach {status.Endpoint?.Url}",
                $"Move the endpoint, and then update the bundles. It keeps its users and keys, but gets a new certificate:\n{commands}"
            );
        }

        if (status.Kms is { } kms)
        {
            yield return kms switch
            {
                { IsServing: true } => Finding.Passed($"the KMS serves: {kms.Text}"),
                { Obstacle: KmsObstacle.NotEnrolled } => DescribeNotEnrolled(layout),
                { Code: null } => new(FindingKind.KmsFailing, ChildReport.KmsName, $"the KMS does not serve: {kms.Text}"),
                _ => new(FindingKind.Find(kms.Code) ?? FindingKind.KmsFailing, ChildReport.KmsName, $"the KMS: {kms.Text}"),
            };
        }

        foreach (var server in status.Servers)
        {
            yield return server.IsServing
                ? Finding.Passed($"served: {server.Text}")
                : new(FindingKind.Find(server.Code) ?? FindingKind.ServerFailing, server.Name, $"{server.Name}: {server.Text}");
        }
    }

    private static IEnumerable<Finding> CheckEnrolledKmsServers(DeploymentStatus status)
    {
        foreach (var (cluster, name, lagSeconds, isLagging) in LaggingKmsServers.ListEnrolled(status))
        {
            var step =
                $"Check `strongroom status` on its machine. If the server is lost, run: {OwnCommand.Of("kms server delete", "--dir", status.Directory, "--cluster", cluster, name)}";
            if (isLagging)
            {
                yield return new(
                    FindingKind.KmsServerLagging,
                    name,
                    $"the KMS server {name} has not confirmed a new domain key for {lagSeconds / 3600} h, so the HSMs can't destroy deleted KMS keys and old metadata keys",
                    step
                );
            }

            if (status.Kms is { IsServing: true } ownKms && ownKms.Cluster == cluster && ownKms.Server != name && !MayHaveMachine(status, name))
            {
                yield return new(
                    FindingKind.KmsServerWithoutMachine,
                    name,
                    $"the KMS server {name} is still enrolled, but no machine of the cluster has it. It can use all KMS keys, and delays the destruction of deleted ones",
                    step
                );
            }
        }
    }

    // Whether some machine may run this KMS server. In doubt, it returns true. For example, a joining machine has not
    // recorded its server yet.
    private static bool MayHaveMachine(DeploymentStatus status, string server) =>
        !status.HasAskedOthers
        || status.OtherHsms.Any()
        || status.Machines?.Observed.Any(observed => observed.Machine.KmsServer is null || observed.Machine.KmsServer == server) == true;
}
