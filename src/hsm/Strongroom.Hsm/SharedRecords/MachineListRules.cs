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

    /// <summary>Returns the approval that writing or deleting a machine's record needs, or its refusal.</summary>
    public Requirement FindRequirement(SharedRecord record)
    {
        ListedMachine? before = ListedMachine.Read(state.Shared.ByName.GetValueOrDefault(record.Name));
        if (ListedMachine.Read(record) is not { } after)
        {
            // Only the record of a joining machine may be deleted, because machines undo an unfinished join themselves.
            return before is null or { Stage: ListedMachine.Joining } ? Requirement.None : Refused;
        }

        bool finishesRemoval = after is { Stage: ListedMachine.Leaving, Store: ListedMachine.Removed };
        if (before?.Stage == ListedMachine.Leaving && finishesRemoval)
        {
            return before.HasSameIdentity(after with { Store = before.Store }) ? Requirement.None : Refused;
        }

        if (before is not null && before.HasSameIdentity(after))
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

        return IsFirstOfNewEtcd(before, after) ? Requirement.None : CheckAddition(after);
    }

    // Whether a member changes only its address and certificate, and keeps its HSMs, its KMS server and its vote.
    private static bool IsMove(ListedMachine before, ListedMachine after) =>
        before is { Stage: ListedMachine.Member, IsBeingRemoved: false, IsStolen: false }
        && before.Address != after.Address
        && before.Hsms.SequenceEqual(after.Hsms)
        // No other field may differ. Hsms is copied too, because == would compare it by reference.
        && before with { Address = after.Address, Certificate = after.Certificate, Hsms = after.Hsms } == after;

    // Checks a change of a machine that keeps its zone, address, certificate and etcd.
    private Requirement CheckUpdate(ListedMachine before, ListedMachine after)
    {
        // A machine without HSMs counts as lost. Marking a machine as second can take away its etcd vote.
        bool losesHsms = HasHsm(before) && !HasHsm(after);
        bool becomesSecond = after.IsSecond && !before.IsSecond;
        bool cancelsRemoval = before.IsBeingRemoved && !after.IsBeingRemoved;
        if (losesHsms || cancelsRemoval || becomesSecond || ClaimsForeignHsm(before, after))
        {
            return Refused;
        }

        bool isStolenNow = after.IsStolen && !before.IsStolen;
        bool evadesRemoval = before.IsBeingRemoved && HidesFromRemoval(before, after);
        bool clearsStolen = before.IsStolen && !after.IsStolen;
        if (evadesRemoval || clearsStolen || (isStolenNow && !MayMarkAsStolen(before, after)))
        {
            return Refused;
        }

        // A machine's HSMs and KMS server must be withdrawn before it reaches the stage Leaving, because the removal can
        // then be marked as finished. Only their withdrawal replaces the cluster key and the KMS's metadata key.
        if (after.Stage == ListedMachine.Leaving && before.Stage != ListedMachine.Leaving && (HasHsm(before) || HasOwnKmsServer(before)))
        {
            return Refused;
        }

        bool isMarkedNow = isStolenNow || (after.IsBeingRemoved && !before.IsBeingRemoved);
        if (after.Stage == ListedMachine.Leaving || (isMarkedNow && after.Stage == before.Stage))
        {
            return new Requirement(MachineOperationTexts.Remove(before.Name, before.Address, before.ComputePin()), IsStep: true);
        }

        if (before.Stage == ListedMachine.Joining && after.Stage == ListedMachine.Member)
        {
            return CheckAddition(after);
        }

        return after.Stage == before.Stage ? Requirement.None : Refused;
    }

    // A removal withdraws the listed HSMs. So a stolen machine must not list another machine's HSM in place of its own.
    private bool ClaimsForeignHsm(ListedMachine before, ListedMachine after)
    {
        return after.Hsms.Except(before.Hsms).Any(IsAlreadyListed);

        bool IsAlreadyListed(string hsm) => ListMachinesOf(before.Store).Any(other => other.Hsms.Contains(hsm));
    }

    // Whether admins have approved marking this machine as stolen during its removal. That approval has only the machine's
    // name. So CheckUpdate also requires the removal's approval, which identifies the certificate.
    private bool MayMarkAsStolen(ListedMachine before, ListedMachine after) =>
        after.IsBeingRemoved
        && after.Stage == before.Stage
        && requests.Permit(MachineOperationTexts.TreatAsStolen(before.Name), QuorumService.Cluster, isFinal: false) is not null;

    // Whether the update drops a member HSM or the KMS server from the record. A resumed removal would then miss it.
    private bool HidesFromRemoval(ListedMachine before, ListedMachine after)
    {
        bool dropsMember = before.Hsms.Except(after.Hsms).Any(state.Membership.Members.ContainsKey);
        return dropsMember || (before.KmsServer is not null && before.KmsServer != after.KmsServer);
    }

    // Whether this is the first machine of a new etcd. Such a machine lists itself after init, move, restore or recovery.
    private bool IsFirstOfNewEtcd(ListedMachine? displaced, ListedMachine first)
    {
        bool isNewEtcd = !ListMachinesOf(first.Store).Any();
        return isNewEtcd && (displaced is null || displaced.Store == ListedMachine.Removed || IsOfAbandonedEtcd(displaced));
    }

    // Whether the machine's etcd is out of use: no machine of that etcd has an HSM. There is one exception: after a
    // recovery, this machine may have the cluster's only HSM. It is not enough that this machine leaves the etcd.
    private bool IsOfAbandonedEtcd(ListedMachine machine)
    {
        bool othersHaveHsms = ListMachinesOf(machine.Store).Any(other => other.Name != machine.Name && HasHsm(other));
        return !othersHaveHsms && (!HasHsm(machine) || state.Membership.IsAlone);
    }

    private IEnumerable<ListedMachine> ListMachinesOf(string store) =>
        state
            .Shared.ByName.Values.Where(record => record.Name.StartsWith(ListedMachine.Prefix, StringComparison.Ordinal))
            .Select(record => ListedMachine.Read(record)!)
            .Where(machine => machine.Store == store);

    // Requires an approved, unused request to add the machine. Joining uses it up, so a removed machine can't return.
    private Requirement CheckAddition(ListedMachine machine)
    {
        byte[] pin = machine.ComputePin();
        string? approved = requests
            .Open.Where(request => !request.IsUsed && request.Approvers.Length >= state.Quorum.Cluster)
            .SelectMany(request => request.Operations.Split('\n'))
            .FirstOrDefault(Adds);
        return approved is null ? Refused : new(approved, IsStep: true);

        // The approved text includes the machine's root of trust, which the record lacks. So try each word as that root.
        bool Adds(string operation) =>
            operation.Split(' ').Any(word => operation == MachineOperationTexts.Add(machine.Name, machine.Address, machine.Zone, word, pin));
    }

    // A removal keeps the KMS server of the machine that runs it. Listing that server must not block the removal.
    private bool HasOwnKmsServer(ListedMachine machine) =>
        machine.KmsServer is { } server
        && state.Kms.Servers.ContainsKey(server)
        && !ListMachinesOf(machine.Store).Any(other => other is { IsBeingRemoved: false } && other.Name != machine.Name && other.KmsServer == server);

    private bool HasHsm(ListedMachine machine) => machine.Hsms.Any(state.Membership.Members.ContainsKey);
}
