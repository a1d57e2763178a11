using Strongroom.Deployment.Clusters.KeyRotation;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>The rules for whether HSMs serve.</summary>
internal static class HsmRules
{
    public static IEnumerable<Finding> Find(HealthFacts facts) =>
        [
            .. facts.Status.Hsms.Select(hsm => CheckOwnHsm(hsm, facts)),
            .. CheckProbesOfOtherMachines(facts),
            .. facts.Status.Hsms.SelectMany(hsm => FindUnfinishedWork(hsm, facts)),
            .. facts.Status.OtherHsms.Select(hsm => CheckRemoteHsm(hsm, facts.Status.Directory)),
        ];

    private static Finding CheckOwnHsm(HsmStatus hsm, HealthFacts facts)
    {
        var finding = hsm.IsServing ? CheckProbe(hsm, facts) : DescribeOutage(hsm, facts.Status);
        return finding with { IsIsolated = KmsHasOtherHsm(hsm, facts.Status) };
    }

    private static bool KmsHasOtherHsm(HsmStatus hsm, DeploymentStatus status) =>
        status.Hsms.Any(other => other != hsm && other.Cluster == status.Kms?.Cluster && other is { IsServing: true, HasFullLog: false });

    // Finds machines that report no fault of their own, but whose HSMs fail this machine's probe.
    // It reports them only if a probe of a local HSM has worked, because otherwise this machine may be at fault.
    private static IEnumerable<Finding> CheckProbesOfOtherMachines(HealthFacts facts) =>
        from observed in facts.Status.Machines?.Observed ?? []
        where
            observed.State is { Serves: true }
            && observed.Diagnose(mayRemove: false).All(finding => finding.Kind.IsShared)
            && facts.Probes.Values.Any(probe => probe is { Failure: "" })
        from hsm in facts.Status.Elsewhere
        where observed.Machine.Hsms.Contains(hsm.Hsm) && FailureOf(hsm) is not (null or "")
        let name = observed.Machine.Name
        select new Finding(
            FindingKind.HsmProbeFailed,
            hsm.Hsm,
            $"the machine {name}: a client could not use a key at its port {HsmAddress.Port}: {FailureOf(hsm)}",
            $"Wait if it is overloaded. Otherwise, check the firewall. On {name}, run: strongroom status"
        )
        {
            Machine = name,
        };

    // Returns why another machine's HSM does not serve. Empty if its probe worked, and null if it was not probed.
    private static string? FailureOf(HsmDescription hsm) => hsm.Cause is "" ? hsm.Probe?.Failure : hsm.Cause;

    // facts.Probes has no entry for an HSM that needed no probe. It has a null entry if the probe could not run.
    private static Finding CheckProbe(HsmStatus hsm, HealthFacts facts)
    {
        if (hsm.HasFullLog)
        {
            return new(FindingKind.AuditLogFull, hsm.Hsm, $"{hsm.Hsm} uses no key, because its audit log is full or can't be written");
        }

        if (facts.Probes.TryGetValue(hsm.Hsm, out var probe) && probe is null)
        {
            return new(FindingKind.HsmNotProbed, hsm.Hsm, $"{hsm.Hsm} says that it serves at {hsm.Address}, but this machine could not try a key there");
        }

        if (probe is null || probe.Failure is "")
        {
            return Finding.Passed($"{hsm.Hsm} serves at {hsm.Address}");
        }

        return new(
            FindingKind.HsmProbeFailed,
            hsm.Hsm,
            $"{hsm.Hsm} is active, but a client could not use a key at {hsm.Address}: {probe.Failure}",
            $"Wait if the machine is overloaded. Otherwise, check the firewall for port {HsmAddress.Port}, and the HSM's log:\n{OwnCommand.In(facts.Layout, "logs", "--hsm", hsm.Hsm)}"
        );
    }

    private static Finding DescribeOutage(HsmStatus hsm, DeploymentStatus status)
    {
        var kind = hsm.State switch
        {
            HsmRunState.Down => hsm.IsSilent ? FindingKind.HsmSilent : FindingKind.HsmDown,
            HsmRunState.Starting => FindingKind.HsmStarting,
            HsmRunState.Sealed => FindingKind.HsmSealed,
            HsmRunState.Blank or HsmRunState.Uninitialized or HsmRunState.Initialized => FindingKind.HsmNotSetUp,
            HsmRunState.Unaccepted => FindingKind.HsmUnaccepted,
            HsmRunState.Active => FindingKind.HsmWithoutStore,
            _ => FindingKind.HsmFailed,
        };
        var step = NextCommand.For(status.Directory, hsm) is { Length: > 0 } command ? command : kind.Step;
        var isNotSetUp = kind == FindingKind.HsmNotSetUp;
        var remedy = hsm.IsSilent ? $"Wait if it has just started, or if the machine is overloaded. Otherwise, run:\n{step}" : step;
        return new(kind, hsm.Hsm, DescribeState(hsm, status.CountCommitsBehind(hsm)), remedy)
        {
            Summary = $"{hsm.Hsm} {(kind == FindingKind.HsmSealed ? "waits to be unsealed" : "does not serve")}.",
            NewCluster = isNotSetUp || kind == FindingKind.HsmStarting ? hsm.Cluster : null,
            Origin = isNotSetUp || kind == FindingKind.HsmUnaccepted ? step : null,

            // An HSM that is not set up has no clients. So its outage stops no calls while another HSM serves.
            Stops = isNotSetUp && status.Hsms.Any(other => other.IsServing) ? Calls.None : kind.Stops,
        };
    }

    private static string DescribeState(HsmStatus hsm, ulong? commitsBehind) =>
        hsm switch
        {
            { IsSilent: true } => $"{hsm.Hsm} runs, but has not answered",
            { Cause: "" } => $"{hsm.Hsm} is {hsm.State.ToText()}",
            { State: HsmRunState.Active } => $"{hsm.Hsm} is active, but {hsm.Cause}{(commitsBehind > 0 ? $". It is {commitsBehind} commits behind" : "")}",
            _ => $"{hsm.Hsm} is {hsm.State.ToText()}: {hsm.Cause}",
        };

    private static IEnumerable<Finding> FindUnfinishedWork(HsmStatus hsm, HealthFacts facts)
    {
        if (hsm.NextAddress is { } next)
        {
            yield return new(
                FindingKind.HsmNeedsRestart,
                hsm.Hsm,
                $"{hsm.Hsm} serves at {hsm.Address}, but its hsm.json names {next}",
                facts.CommandToRestart(hsm)
            );
        }

        if (hsm.Report.Module.LacksKmsKeys)
        {
            yield return new(FindingKind.HsmLacksKmsKeys, hsm.Hsm, $"{hsm.Hsm} lacks the KMS's domain keys, so it can't replace the other HSMs");
        }

        if (facts.Status.CountCommitsBehind(hsm) == 0 && ClusterKeyStatus.ListAwaitedHsms(hsm) is { Length: > 0 } awaited)
        {
            yield return new(
                FindingKind.OldClusterKeysKept,
                hsm.Cluster,
                $"{hsm.Cluster}: the old cluster keys are kept until these HSMs serve or are removed: {awaited}"
            );
        }

        foreach (var receiver in hsm.Report.RejectingReceivers.Order(StringComparer.Ordinal))
        {
            yield return new(
                FindingKind.ReceiverRejecting,
                receiver,
                $"the receiver {receiver} has rejected records of the audit log of {hsm.Hsm}",
                $"To see the records and the cause, run:\n{OwnCommand.In(facts.Layout, "logs", "--hsm", hsm.Hsm)}"
            );
        }

        foreach (var receiver in hsm.Report.FailingReceivers.Order(StringComparer.Ordinal))
        {
            yield return new(
                FindingKind.ReceiverFailing,
                receiver,
                $"{hsm.Hsm} can't send its audit log to the receiver {receiver}, and keeps trying",
                $"To see the cause, run:\n{OwnCommand.In(facts.Layout, "logs", "--hsm", hsm.Hsm)}"
            );
        }
    }

    private static Finding CheckRemoteHsm(HsmDescription hsm, string directory)
    {
        var cause = FailureOf(hsm);
        if (string.IsNullOrEmpty(cause))
        {
            return Finding.Passed($"{hsm.Hsm} serves on another machine at {hsm.Address}");
        }

        var text = $"{hsm.Hsm}, on another machine ({hsm.Address}), does not serve";

        return hsm.IsSealed
            ? new(FindingKind.OtherHsmSealed, hsm.Hsm, $"{text}: it is sealed", $"There, run: {OwnCommand.Elsewhere(directory, "unseal")}")
            : new(FindingKind.OtherHsmFailing, hsm.Hsm, $"{text}: {cause}", $"There, run: {OwnCommand.Elsewhere(directory, "status")}");
    }
}
