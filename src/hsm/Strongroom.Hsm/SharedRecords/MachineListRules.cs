using Strongroom.Files;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Settings;

namespace Strongroom.Hsm.SharedRecords;

/// <summary>Decides which changes of the list of machines need approvals. They use the request of the join or removal, so admins approve only once.</summary>
internal sealed class MachineListRules(ClusterView state, ApprovalRequests requests)
{
    public static readonly Cause Unapproved = new(
        Rv.FunctionRejected,
        "admins have not approved this change of the list of machines. Use `strongroom join` or `strongroom machine delete`"
    );

    private static readonly Requirement Refused = new(Refusal: Unapproved);

    public Requirement Of(SharedRecord record)
    {
        ListedMachine? before = ListedMachine.Read(state.Shared.ByName.GetValueOrDefault(record.Name));
        if (ListedMachine.Read(record) is not { } after)
        {
            // The machines undo an unfinished join by themselves.
            return before is null or { Stage: ListedMachine.Joining } ? Requirement.None : Refused;
        }

        if (before?.Stage == ListedMachine.Leaving && after is { Stage: ListedMachine.Leaving, Store: ListedMachine.Removed })
        {
            return before.IsSameAs(after with { Store = before.Store }) ? Requirement.None : Refused;
        }

        if (before is not null && before.IsSameAs(after))
        {
            return CheckUpdate(before, after);
        }

        if (before is not null && IsMove(before, after))
        {
            return new(MachineOperationTexts.Move(before.Name, before.Address, after.Address, after.ComputePin()));
        }

        if (after.IsStolen)
        {
            return Refused;
        }

        return BeginsList(before, after) ? Requirement.None : CheckAddition(after);
    }

    // Only the address and the certificate change, so the machine keeps its HSMs, its KMS server and its vote.
    private static bool IsMove(ListedMachine before, ListedMachine after) =>
        before is { Stage: ListedMachine.Member, IsBeingRemoved: false, IsStolen: false }
        && before.Address != after.Address
        && before.Hsms.SequenceEqual(after.Hsms)
        && before with { Address = after.Address, Certificate = after.Certificate, Hsms = after.Hsms } == after;

    private Requirement CheckUpdate(ListedMachine before, ListedMachine after)
    {
        // Without its HSMs, a machine would count as lost in BeginsList. A second machine can lose its vote.
        bool losesHsms = HasHsm(before) && !HasHsm(after);
        bool cancelsRemoval = before.IsBeingRemoved && !after.IsBeingRemoved;
        if (losesHsms || cancelsRemoval || (after.IsSecond && !before.IsSecond))
        {
            return Refused;
        }

        // A removal withdraws the listed HSMs. A stolen machine must not put another machine's HSM in the place of its own.
        if (after.Hsms.Except(before.Hsms).Any(hsm => ListMachinesOf(before.Store).Any(other => other.Hsms.Contains(hsm))))
        {
            return Refused;
        }

        bool isStolenNow = after.IsStolen && !before.IsStolen;
        bool hides = before.IsBeingRemoved && HidesFromRemoval(before, after);
        bool clearsStolen = before.IsStolen && !after.IsStolen;
        if (hides || clearsStolen || (isStolenNow && !MayMarkAsStolen(before, after)))
        {
            return Refused;
        }

        bool isMarkedNow = isStolenNow || (after.IsBeingRemoved && !before.IsBeingRemoved);
        if (after.Stage == ListedMachine.Leaving || (isMarkedNow && after.Stage == before.Stage))
        {
            return new(MachineOperationTexts.Remove(before.Name, before.Address, before.ComputePin()), IsStep: true);
        }

        if (before.Stage == ListedMachine.Joining && after.Stage == ListedMachine.Member)
        {
            return CheckAddition(after);
        }

        return after.Stage == before.Stage ? Requirement.None : Refused;
    }

    // This operation has only the machine's name. So CheckUpdate also requires the operation of the removal, which has the certificate.
    private bool MayMarkAsStolen(ListedMachine before, ListedMachine after) =>
        after.IsBeingRemoved
        && after.Stage == before.Stage
        && requests.Permit(MachineOperationTexts.TreatAsStolen(before.Name), QuorumService.Cluster, isFinal: false) is not null;

    // A continued removal withdraws only the HSMs and the KMS server that are still listed.
    private bool HidesFromRemoval(ListedMachine before, ListedMachine after) =>
        before.Hsms.Except(after.Hsms).Any(state.Membership.Members.ContainsKey) || (before.KmsServer is not null && before.KmsServer != after.KmsServer);

    // After init, a move, a restore or a recovery, a machine lists itself for its new etcd.
    private bool BeginsList(ListedMachine? displaced, ListedMachine first) =>
        !ListMachinesOf(first.Store).Any() && (displaced is null || displaced.Store == ListedMachine.Removed || IsOfAbandonedEtcd(displaced));

    // A leaving machine has no HSM either, but the other machines of its etcd do. The survivor of a recovery has the cluster's only HSM.
    private bool IsOfAbandonedEtcd(ListedMachine machine) =>
        !ListMachinesOf(machine.Store).Any(other => other.Name != machine.Name && HasHsm(other)) && (!HasHsm(machine) || state.Membership.IsAlone);

    private IEnumerable<ListedMachine> ListMachinesOf(string store) =>
        state
            .Shared.ByName.Values.Where(record => record.Name.StartsWith(ListedMachine.Prefix, StringComparison.Ordinal))
            .Select(record => ListedMachine.Read(record)!)
            .Where(machine => machine.Store == store);

    // The admission of the machine's HSM uses the request. So a machine that was removed since can't return with it.
    private Requirement CheckAddition(ListedMachine machine)
    {
        byte[] pin = machine.ComputePin();
        string? approved = requests
            .Open.Where(request => !request.IsUsed && request.Approvers.Length >= state.Quorum.Cluster)
            .SelectMany(request => request.Operations.Split('\n'))
            .FirstOrDefault(Adds);
        return approved is null ? Refused : new(approved, IsStep: true);

        // The record does not state the root of trust, so any word of the operation can stand for it.
        bool Adds(string operation) =>
            operation.Split(' ').Any(word => operation == MachineOperationTexts.Add(machine.Name, machine.Address, machine.Zone, word, pin));
    }

    private bool HasHsm(ListedMachine machine) => machine.Hsms.Any(state.Membership.Members.ContainsKey);
}
