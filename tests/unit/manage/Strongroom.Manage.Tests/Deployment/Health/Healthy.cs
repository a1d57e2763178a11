using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Metrics;

namespace Strongroom.Manage.Tests.Deployment.Health;

/// <summary>The facts of three machines that work, as the machine a observes them. Tests change one fact.</summary>
internal static class Healthy
{
    public static HsmStatus Hsm { get; } =
        new("hsm-aaaaaaaaaaa", "cluster-aaaaaaaaaaa", HsmRunState.Active, "", "shares", "192.0.2.1", null, true, 2, 1, 1, 1, 1, HsmReport.None);

    public static DeploymentStatus Status { get; } =
        new("/nonexistent", 1, [Hsm])
        {
            Endpoint = new("https://192.0.2.1:2226", "xx-central-1", true, ""),
            Kms = new(Hsm.Cluster, true, "1 key") { Server = "a" },
            Servers = [new("KMIP clients", true, "KMIP clients at 192.0.2.1:5696")],
            Machines = MachinesStatus.Of([Machine("a") with { IsOwn = true }, Machine("b"), Machine("c")], 1, null),
            HasAskedOthers = true,
        };

    public static ObservedMachine Machine(string name, params FindingKind[] faults) =>
        new(
            new(name, name, "192.0.2.1", "", "")
            {
                Stage = MachineStage.Member,
                KmsServer = name,
                Hsms = [$"hsm-{name}"],
            },
            new("1", MachineState.Active, "ok", "", false, null, false) { Faults = [.. faults.Select(kind => kind.Code)] },
            "voter"
        );

    public static ObservedMachine Silent(string name, PortState ports) =>
        Machine(name) with
        {
            State = null,
            Store = MachineStatus.Silent,
            Ports = ports,
            IsMemberRunning = ports == PortState.Open,
        };
}
