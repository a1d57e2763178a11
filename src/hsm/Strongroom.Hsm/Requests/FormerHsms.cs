using Strongroom.Audit;
using Strongroom.Hsm.Membership;

namespace Strongroom.Hsm.Requests;

/// <summary>Finds the HSMs that have written an audit log for the cluster, and are no longer its members.</summary>
internal static class FormerHsms
{
    /// <summary>Returns the former HSMs, ordered by id. Each had left by the given time, at the latest.</summary>
    public static (string Hsm, DateTimeOffset Left)[] Of(ClusterView state, string cluster)
    {
        MembershipView membership = state.Membership;
        ILookup<string, DateTimeOffset> removals = membership.Removed.ToLookup(removed => removed.Hsm, removed => removed.At);

        // A restore drops HSMs without recording their removal. Only the heads of their audit logs remain.
        // All current HSMs were admitted after the restore, so the earliest admission serves as the time of the restore.
        DateTimeOffset restored = membership.Members.Values.Select(member => member.Admitted).DefaultIfEmpty().Min();
        List<(string Hsm, DateTimeOffset Left)> former = [.. removals.Select(times => (times.Key, times.Max()))];
        foreach (AuditHead head in state.AuditHeads.Values)
        {
            if (head.Cluster != cluster)
            {
                // This cluster is a clone, and the HSM belongs to the source cluster.
                former.RemoveAll(entry => entry.Hsm == head.Hsm);
            }
            else if (!membership.Members.ContainsKey(head.Hsm) && !removals.Contains(head.Hsm))
            {
                former.Add((head.Hsm, head.Time > restored ? head.Time : restored));
            }
        }

        return [.. former.OrderBy(entry => entry.Hsm, StringComparer.Ordinal)];
    }
}
