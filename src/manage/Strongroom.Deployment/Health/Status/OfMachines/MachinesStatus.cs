using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd;

namespace Strongroom.Deployment.Health.Status.OfMachines;

/// <summary>The state of all machines of a cluster, as one of them sees it.</summary>
/// <param name="SpareMachines">How many more machines can fail without stopping the service, whichever they are. Negative if it has stopped.</param>
/// <param name="OffSiteBackup">When any of them made the newest backup that is whole in the backup repository.</param>
/// <param name="Alarm">Why etcd refuses writes; null if it does not.</param>
public sealed record MachinesStatus(MachineStatus[] Machines, int SpareMachines, DateTimeOffset? OffSiteBackup, string? Alarm)
{
    /// <summary>Whether the other machines no longer count this one as a part of the cluster.</summary>
    public bool IsRemoved { get; private init; }

    public bool IsHealthy => SpareMachines >= 0 && Alarm is null && Machines.All(machine => machine.Trouble is null);

    /// <summary>Says which losses the deployment can survive.</summary>
    public string Summary =>
        this switch
        {
            { IsRemoved: true } => "The cluster continues without this machine.",
            { HasLeader: false, IsMajorityRunning: true } => FindingKind.NoLeader.Meaning,
            { HasLeader: false } => "The service is stopped here: most members of etcd don't answer.",
            { SpareMachines: < 0 } => "No machine has reported an HSM and servers that work.",
            { SpareMachines: > 0, SlowMachineName: { } slow } => $"{slow} is slow, so the loss of another machine would slow the service.",
            { SpareMachines: > 0, HasSlowLink: true } => "The link between two machines is slow, so the loss of another machine can stop the service.",
            { SpareMachines: 1 } => "The service survives the loss of any one machine.",
            { SpareMachines: > 1 } => $"The service survives the loss of any {SpareMachines} machines.",
            { Machines.Length: >= 3 } => "One more failure stops the service.",
            { Machines: [var voter, { Store: MachineStatus.Learner } learner] } => DescribeTwoMachines(voter, learner),
            { Machines: [{ Store: MachineStatus.Learner } learner, var voter] } => DescribeTwoMachines(voter, learner),
            _ =>
                $"The loss of {(Machines is [_] ? "this" : "either")} machine stops the service. Add machines with `strongroom machine invite`, until there are three.",
        };

    internal ObservedMachine[] Observed { get; private init; } = [];

    private string? SlowMachineName => Array.Find(Observed, observed => observed.State?.Speed is { IsSlow: true } && !observed.State.Serves)?.Machine.Name;

    private bool HasSlowLink => Observed.Any(observed => observed.State?.ListFaults().Contains(FindingKind.OneLinkSlow) == true);

    private int SpareVoters { get; init; }

    /// <summary>Whether a majority of etcd's voters has answered.</summary>
    internal bool HasLeader { get; private init; } = true;

    internal bool IsMajorityRunning => 2 * Observed.Count(observed => observed.IsMemberRunning) > Observed.Length;

    /// <summary>Whether a step may suggest the removal of a lost machine.</summary>
    internal bool MayRemove { get; private init; }

    internal IEnumerable<string> Hsms => Observed.SelectMany(observed => observed.Machine.Hsms);

    /// <summary>Builds the status. A machine is spare if etcd keeps its majority and another machine serves.</summary>
    /// <param name="spareVoters"><see cref="MemberView.Spare"/>: negative if etcd has stopped.</param>
    internal static MachinesStatus Of(ObservedMachine[] observed, int spareVoters, string? alarm)
    {
        var spareServing = observed.Count(peer => peer.State is { Serves: true }) - 1;
        var spare = observed is [] ? 0 : Math.Min(spareVoters, spareServing);
        var unreachable = observed.Where(peer => peer is { IsOwn: false, ReachedBy: null, Ports: not PortState.Open });
        string[] away = [.. unreachable.Select(peer => peer.Machine.Name)];
        return new MachinesStatus([], spare, observed.Max(peer => peer.State?.OffSiteBackup), alarm)
        {
            Observed = Array.ConvertAll(observed, peer => peer with { UnreachableMachines = away }),
            SpareVoters = spareVoters,
            HasLeader = observed is [] || spareVoters >= 0,
        }.WithRemovalAdvice(mayRemove: spare >= 0);
    }

    internal static MachinesStatus OfRemoved(Machine own)
    {
        const string Silent = MachineStatus.Silent;
        var row = new MachineStatus(
            own.Name,
            own.Zone,
            own.Address,
            Store: Silent,
            Hsm: Silent,
            Apis: Silent,
            Version: null,
            "it was removed from the cluster"
        );
        row = row with { Remedy = MachineList.HowToBeginAgain };
        return new([row], SpareMachines: -1, OffSiteBackup: null, Alarm: null) { IsRemoved = true };
    }

    /// <summary>Recomputes this machine's row and the summary from the findings.</summary>
    /// <remarks>The row came from the servers' report, which is from another moment and has fewer facts.</remarks>
    internal MachinesStatus AgreeingWith(FindingList findings, HsmStatus[] hsms)
    {
        if (Array.Find(Observed, observed => observed.IsOwn) is not { State: { } reported } own)
        {
            return this;
        }

        var ownHsms = hsms.Where(hsm => own.Machine.Hsms.Contains(hsm.Hsm));
        var updatedOwn = own with { State = OwnState.ApplyFindings(reported, ownHsms, findings) };
        return Of(Array.ConvertAll(Observed, observed => observed.IsOwn ? updatedOwn : observed), SpareVoters, Alarm);
    }

    /// <summary>Rebuilds the rows. Their remedies suggest removing a lost machine only if that is allowed.</summary>
    internal MachinesStatus WithRemovalAdvice(bool mayRemove) =>
        IsRemoved ? this : this with { MayRemove = mayRemove, Machines = Array.ConvertAll(Observed, observed => MachineStatus.Of(observed, mayRemove)) };

    private static string DescribeTwoMachines(MachineStatus voter, MachineStatus learner) =>
        $"Two machines don't survive the loss of {voter.Name}. {learner.Name} would need `strongroom machine recover`, and may lack the last writes. Add a third with `strongroom machine invite`.";
}
