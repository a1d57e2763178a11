using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines.Clocks;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Machines.Moving;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>The rules for the store and for the cluster's machines as a whole. <see cref="ObservedMachine"/> has those for each machine.</summary>
internal static class MachineRules
{
    public static IEnumerable<Finding> Find(DeploymentStatus status) => [.. CheckStore(status), .. CheckSeparateEtcd(status), .. CheckMachinesOrClocks(status)];

    private static IEnumerable<Finding> CheckMachinesOrClocks(DeploymentStatus status) =>
        status.Machines is { } machines ? CheckMachines(machines, status) : CheckClocks(status);

    private static IEnumerable<Finding> CheckStore(DeploymentStatus status)
    {
        if (status.Unfinished is { } command)
        {
            var toContinue = NextCommand.ToContinue(status.Directory, command);
            yield return new(
                FindingKind.CommandUnfinished,
                command,
                $"`strongroom {command}` has not finished",
                $"{ProcedureRules.HintFor(command)}Repeat it: {toContinue}"
            )
            {
                Origin = toContinue,
            };
        }

        foreach (var fork in status.Forks)
        {
            var refusals = status
                .Hsms.Where(hsm => hsm.Cluster == fork.Cluster && hsm.State == HsmRunState.Unaccepted)
                .Select(hsm => $"{hsm.Hsm} is unaccepted: {hsm.Cause}");
            yield return new(FindingKind.StoreForked, fork.Cluster, string.Join(".\n  ", [fork.Text, .. refusals]), string.Join('\n', fork.Steps));
        }
    }

    private static IEnumerable<Finding> CheckSeparateEtcd(DeploymentStatus status)
    {
        foreach (var member in status.Etcd)
        {
            var text =
                $"{member.Name} is {member.State.ToText()}{(member.Cause is "" ? "" : $": {member.Cause}")}. Changes are refused if most members of etcd fail";
            var step = member.IsOwn ? OwnCommand.Of("logs", "--dir", status.Directory, "--hsm", member.Name) : FindingKind.EtcdMemberDown.Step;
            yield return member.State == EtcdState.Healthy
                ? Finding.Passed($"{member.Name} of etcd answers at {member.Address}")
                : new(FindingKind.EtcdMemberDown, member.Name, text, step);
        }

        var voters = Array.FindAll(status.Etcd, member => !member.IsOwn && !member.Name.EndsWith(Store.StoreMember.LearnerEnding, StringComparison.Ordinal));
        var majority = (voters.Length / 2) + 1;
        if (voters.Length > 1 && voters.Count(member => member.State == EtcdState.Healthy) <= majority)
        {
            yield return new(FindingKind.EtcdWithoutSpare, "etcd", "one more failure of a member stops etcd");
        }
    }

    // For a cluster without a list of machines. It compares the clocks that the other machines' HSMs report.
    private static IEnumerable<Finding> CheckClocks(DeploymentStatus status)
    {
        var clocks = MachineClocks.OfHsms(status.Elsewhere);
        return from hsm in clocks.Offsets.Keys
            let fault = clocks.DescribeFault(hsm)
            where hsm != MachineClocks.Own && fault is not null
            select new Finding(FindingKind.ClockWrong, hsm, $"the machine of {hsm}: {fault}") { Machine = hsm };
    }

    private static IEnumerable<Finding> CheckMachines(MachinesStatus machines, DeploymentStatus status)
    {
        if (machines is { IsRemoved: true, Machines: [var own] })
        {
            return [new(FindingKind.MachineRemoved, own.Name, $"the machine {own.Name}: {own.Trouble}", own.Remedy)];
        }

        var faults =
            from observed in machines.Observed
            from finding in observed.IsOwn ? CheckOwnMachine(observed, status) : observed.Diagnose(machines.MayRemove)
            select finding with
            {
                Text = $"the machine {observed.Machine.Name}: {finding.Text}",
                Summary = $"The machine {observed.Machine.Name} does not work.",
            };
        return
        [
            .. CheckMajority(machines, status),
            .. machines.Machines.Where(row => row.Trouble is null).Select(row => Finding.Passed($"the machine {row.Name} serves at {row.Address}")),
            .. faults,
            .. machines.Observed.Where(peer => peer is { IsOwn: false, State.IsMoveInterrupted: true }).Select(DescribeMove),
        ];
    }

    private static Finding DescribeMove(ObservedMachine other)
    {
        var name = other.Machine.Name;
        var text = $"the machine {name}: `strongroom {MachineMove.Command}` has not finished";
        return new(FindingKind.ProcedureUnfinished, name, text, $"On {name}, run: strongroom status") { Machine = name };
    }

    // Diagnoses this machine like any other, but skips the faults that it reports itself. Other rules detail those.
    private static IEnumerable<Finding> CheckOwnMachine(ObservedMachine own, DeploymentStatus status)
    {
        var memberRemedy =
            own.IsMemberRunning && status.Processes?.GetValueOrDefault(MemberProgram.Name) is { State: ChildState.Running } member
                ? HostRules.AdviseWaitOrKill(member.Pid)
                : $"A member with lost, old or damaged data copies the store again within a minute, if most other members work. To see another cause, run:\n{OwnCommand.Of("logs", "--dir", status.Directory, "--hsm", MemberProgram.Name)}";
        var withoutReportedFaults = own with { State = own.State is null ? null : own.State with { Faults = [] } };
        return from finding in withoutReportedFaults.Diagnose(mayRemove: false)
            where status.Reported.All(reported => reported.Kind != finding.Kind)
            select finding with
            {
                Machine = null,
                Remedy = finding.Kind == FindingKind.MemberSilent ? memberRemedy : finding.Remedy,
            };
    }

    // Counts this machine's etcd member as running, even if it is down. If starting it would restore the majority, the
    // operator should do that instead of a recovery. Another finding says so.
    private static IEnumerable<Finding> CheckMajority(MachinesStatus machines, DeploymentStatus status)
    {
        var runningOrOwn = machines.Observed.Count(observed => observed.IsMemberRunning || observed.IsOwn);
        var lacksMajority = 2 * runningOrOwn <= machines.Observed.Length;
        if (machines is { HasLeader: false, IsMajorityRunning: true })
        {
            yield return new(FindingKind.NoLeader, "etcd", FindingKind.NoLeader.Clause);
        }
        else if (!machines.HasLeader && lacksMajority)
        {
            var silent = machines.Observed.Where(peer => !peer.IsMemberRunning).Select(peer => peer.Machine.Name);
            var sealedHint = status.Hsms.Any(hsm => hsm.State == HsmRunState.Sealed) ? ". An HSM is sealed here, and unsealing it needs a majority" : "";
            yield return new(
                FindingKind.NoMajority,
                "etcd",
                $"this machine does not reach a majority, because most members of etcd don't answer: {string.Join(", ", silent)}{sealedHint}"
            );
        }
        else if (machines is { SpareMachines: 0, IsHealthy: true })
        {
            yield return new(FindingKind.NoSpareMachine, "machines", FindingKind.NoSpareMachine.Clause, machines.Summary);
        }

        if (machines.Alarm is { } alarm)
        {
            yield return new(FindingKind.StoreRefusesWrites, "etcd", $"{alarm}, and refuses writes");
        }
    }
}
