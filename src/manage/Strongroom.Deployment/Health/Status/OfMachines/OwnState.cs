using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;

namespace Strongroom.Deployment.Health.Status.OfMachines;

/// <summary>Derives a machine's state from its findings: for its report to the others, and for its own row in the table of machines.</summary>
internal static class OwnState
{
    /// <param name="hsms">The machine's HSMs in the cluster.</param>
    public static MachineState ApplyFindings(MachineState state, IEnumerable<HsmStatus> hsms, FindingList findings)
    {
        var isFailing = AreApisFailing(findings);
        var apis = isFailing ? MachineState.Failing : MachineState.Ok;
        return state with
        {
            Hsm = hsms.FirstOrDefault(hsm => !hsm.IsServing) switch
            {
                null => MachineState.Active,
                { State: HsmRunState.Active } => MachineState.WithoutStore,
                { IsSilent: true } => MachineState.NoAnswer,
                var other => other.State.ToText(),
            },
            Apis = state.Apis == MachineState.NoApis ? state.Apis : apis,
            IsOnlySlow = isFailing && !AreApisFailing(findings.Without(FindingKind.TooSlow)),
            IsHsmUnusable = findings.FindObstacle(Calls.Hsm) is not null,
            Faults = [.. findings.AtLeast(Severity.Fault).Where(finding => finding.Machine is null).Select(finding => finding.Kind.Code).Distinct()],
        };
    }

    private static bool AreApisFailing(FindingList findings) =>
        findings.FindObstacle(Calls.ToServers) is not null || findings.OfKinds(FindingKind.ServerFailing, FindingKind.EndpointOnLoopback).Any();
}
