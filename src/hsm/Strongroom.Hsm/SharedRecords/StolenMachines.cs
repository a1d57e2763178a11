using Strongroom.Hsm.Membership;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.SharedRecords;

/// <summary>
/// Ensures that the removal of a machine that is marked as stolen ends all login tickets. Commands can overlap and be killed, so the HSM checks this in its
/// transactions, with or without a quorum.
/// </summary>
internal static class StolenMachines
{
    private static readonly Cause TooLate = new(
        Rv.FunctionRejected,
        "the machine's HSMs have left the cluster meanwhile. To end all login tickets, run `strongroom cluster key rotate --end-logins`"
    );

    private static readonly Cause ReceiptOfThief = new(
        Rv.FunctionRejected,
        "the HSM's machine is marked as stolen, so its receipt does not count. Run `strongroom machine delete` with --stolen"
    );

    /// <summary>Refuses to mark a machine as stolen if it has no HSM whose removal could end the tickets.</summary>
    public static Cause? RefuseMark(ClusterView state, ISealedView view, SharedRecord record)
    {
        SharedRecord? stored = state.Shared.ByName.GetValueOrDefault(record.Name);
        if (ReadMachine(record) is not { IsStolen: true } marked || ReadMachine(stored) is { IsStolen: true })
        {
            return null; // The change does not newly mark a machine as stolen.
        }

        bool hasMember = marked.Hsms.Any(hsm => view.Version(MemberRecord.PathOf(hsm)) is not null);
        return hasMember ? null : TooLate;
    }

    /// <summary>Refuses the erasure receipt of a stolen machine's HSM. A removal by receipt leaves login tickets valid.</summary>
    public static Cause? RefuseReceipt(ClusterView state, ISealedView view, string hsm)
    {
        foreach (SharedRecord record in state.Shared.ByName.Values)
        {
            if (ReadMachine(record) is not { } machine || !machine.Hsms.Contains(hsm))
            {
                continue;
            }

            // Depend on the record, in case the same commit marks the machine as stolen.
            view.Version(SharedRecord.Prefix + record.Name);
            if (machine.IsStolen)
            {
                return ReceiptOfThief;
            }
        }

        return null;
    }

    // Returns null for other records, and for malformed ones, which a cluster without a quorum can store.
    private static ListedMachine? ReadMachine(SharedRecord? record)
    {
        try
        {
            return record?.Name.StartsWith(ListedMachine.Prefix, StringComparison.Ordinal) == true ? ListedMachine.Read(record) : null;
        }
        catch (Exception failure) when (SharedJson.IsMalformed(failure))
        {
            return null;
        }
    }
}
