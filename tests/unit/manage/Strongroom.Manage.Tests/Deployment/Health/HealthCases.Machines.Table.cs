using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Speed;

namespace Strongroom.Manage.Tests.Deployment.Health;

// The other machines, etcd and the network.
internal static partial class HealthCases
{
    private static ObservedMachine Own => Healthy.Machine("a") with { IsOwn = true };

    private static ObservedMachine Third => Healthy.Machine("c");

    private static ObservedMachine Lost => Healthy.Silent("c", PortState.Unreachable);

    private static MachineState Quick => Third.State! with { Speed = new(TimeSpan.FromMilliseconds(2), IsSlow: false) };

    private static HealthCase[] OfMachines() =>
        [
            Row(FindingKind.MachineUnreachable, WithThird(Lost)),
            Row(FindingKind.LinkCut, "b", null, by => WithThird(Lost with { ReachedBy = by })) with
            {
                Instead = FindingKind.MachineUnreachable,
            },
            Row(FindingKind.NotRunning, WithThird(Healthy.Silent("c", PortState.Closed))),
            Row(FindingKind.MachineSilent, WithThird(Third with { State = null })),
            Row(FindingKind.MachineFailing, WithThird(Third with { State = Quick with { Faults = ["code-of-a-later-release"] } })),
            Row(FindingKind.MachineJoining, MachineStage.Joining, MachineStage.Member, WithStage),
            Row(FindingKind.MachineLeaving, MachineStage.Leaving, MachineStage.Member, WithStage),
            Row(FindingKind.MachineRemoved, Of(Healthy.Status with { Machines = MachinesStatus.OfRemoved(Own.Machine) })),
            Row(FindingKind.ProcedureUnfinished, WithThird(Third with { State = Quick with { IsMoveInterrupted = true } })),
            Row(FindingKind.MemberSilent, WithThird(Third with { Store = MachineStatus.Silent })),
            Row(FindingKind.MemberCutOff, WithThird(Third with { Store = MachineStatus.NoMajority })),
            Row(FindingKind.MemberDamaged, WithThird(Third with { State = Quick with { IsMemberSuspended = true } })),
            Row(
                FindingKind.NoMajority,
                WithMachines(-1, Healthy.Silent("b", PortState.Unreachable), Lost),
                WithMachines(0, Healthy.Machine("b"), Lost),
                facts => facts
            ) with
            {
                Instead = FindingKind.MachineUnreachable,
            },
            Row(FindingKind.NoLeader, -1, 0, WithSpareVoters) with
            {
                Instead = FindingKind.NoSpareMachine,
            },
            Row(FindingKind.NoSpareMachine, 0, 1, WithSpareVoters),
            Row(FindingKind.StoreRefusesWrites, "etcd is full", null, alarm => WithMachines(1, Healthy.Machine("b"), Third, alarm)),
            Row(FindingKind.StoreForked, Of(Healthy.Status with { Forks = [new(Healthy.Hsm.Cluster, "commits are missing", ["Keep all disks."])] })),
            Row(FindingKind.CommandUnfinished, Of(Healthy.Status with { Unfinished = "machine recover" })),
            Row(FindingKind.EtcdMemberDown, EtcdState.Down, EtcdState.Healthy, last => WithEtcd(5, last)),
            Row(FindingKind.EtcdWithoutSpare, 2, 3, members => WithEtcd(members, EtcdState.Healthy)),
            Row(FindingKind.ClockWrong, 121, 120, WithClockOffset),
        ];

    private static HealthCase[] OfNetwork() =>
        [
            Row(FindingKind.HsmPortClosed, 2, 1, machines => WithClosedPort(2223, machines)) with
            {
                Instead = FindingKind.HsmPortFiltered,
            },
            Row(FindingKind.HsmPortFiltered, 1, 0, machines => WithClosedPort(2223, machines)),
            Row(FindingKind.MachinePortClosed, 2, 1, machines => WithClosedPort(2380, machines)),
            Row(FindingKind.ClientPortClosed, 2, 1, machines => WithClosedPort(2226, machines)),
            Row(FindingKind.DiskSlow, 1000, 999, ms => Reported(SlowDisk(ms).Diagnose())) with
            {
                Instead = FindingKind.ClusterSlow,
            },
            Row(FindingKind.ClusterSlow, true, false, isSlow => Reported((SlowDisk(300) with { IsDiskSlow = isSlow }).Diagnose())),
            Row(FindingKind.LinkSlow, "it loses packets", null, trouble =>
                Beside(Quick, new(TimeSpan.Zero, false, [new("b", null, "it is far"), new("c", null, trouble)]))
            ) with
            {
                Instead = FindingKind.OneLinkSlow,
            },
            Row(FindingKind.OneLinkSlow, "it loses packets", null, trouble =>
                Beside(Quick, new(TimeSpan.Zero, false, [new("b", null, null), new("c", null, trouble)]))
            ),
            Row(FindingKind.TooSlow, MachineState.Active, "sealed", hsm => Beside(Quick with { Hsm = hsm }, SlowDisk(300))) with
            {
                Always = FindingKind.DiskSlow,
            },
        ];

    private static HealthFacts WithMachines(int spareVoters, ObservedMachine second, ObservedMachine third, string? alarm = null) =>
        Of(Healthy.Status with { Machines = MachinesStatus.Of([Own, second, third], spareVoters, alarm) });

    private static HealthFacts WithThird(ObservedMachine third) => WithMachines(1, Healthy.Machine("b"), third);

    private static HealthFacts WithSpareVoters(int spare) => WithMachines(spare, Healthy.Machine("b"), Third);

    private static HealthFacts WithStage(MachineStage stage) => WithThird(Third with { Machine = Third.Machine with { Stage = stage } });

    private static HealthFacts WithEtcd(int count, EtcdState last)
    {
        var members = Enumerable.Range(1, count).Select(at => new EtcdStatus($"etcd-{at}", at == count ? last : EtcdState.Healthy, "", 0, 0, ""));
        return Of(Healthy.Status with { Machines = null, Etcd = [.. members] });
    }

    private static HealthFacts WithClockOffset(int seconds)
    {
        var right = new HsmDescription("hsm-b", CloudHsmState.Active, "", "", "b") { Probe = new("", "") };
        var other = right with { Hsm = "hsm-c", Zone = "c", Probe = new("", "", TimeSpan.FromSeconds(seconds)) };
        return Of(Healthy.Status with { Machines = null, Elsewhere = [right, other] });
    }

    // That many of the two other machines can't connect to the port.
    private static HealthFacts WithClosedPort(int port, int machines)
    {
        int[] closed = [port];
        return Reported(PeerWatch.Diagnose(null, [("b", machines > 0 ? closed : []), ("c", machines > 1 ? closed : [])]));
    }

    private static SpeedFacts SlowDisk(int milliseconds) => new(TimeSpan.FromMilliseconds(milliseconds), IsDiskSlow: true, []);

    private static HealthFacts Beside(MachineState other, SpeedFacts own) => Reported((own with { Others = [new("c", other, TimeSpan.Zero)] }).Diagnose());
}
