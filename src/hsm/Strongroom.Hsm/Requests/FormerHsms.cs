using Strongroom.Audit;
using Strongroom.Hsm.Membership;

namespace Strongroom.Hsm.Requests;

/// <summary>Finds the HSMs that have written an audit log for the cluster, and are no longer its members.</summary>
internal static class FormerHsms
{
    /// <summary>Returns them in the order of their ids, each with the time by which it had left.</summary>
    public static (string Hsm, DateTimeOffset Left)[] Of(ClusterView state, string cluster)
    {
        MembershipView membership = state.Membership;
        ILookup<string, DateTimeOffset> removals = membership.Removed.ToLookup(removed => removed.Hsm, removed => removed.At);

        // A restore drops HSMs without a record of their removal, but the heads of their logs stay.
        // All present HSMs were admitted after the restore, so the first admission stands for its time.
        DateTimeOffset restored = membership.Members.Values.Select(member => member.Admitted).DefaultIfEmpty().Min();
        List<(string Hsm, DateTimeOffset Left)> former = [.. removals.Select(times => (times.Key, times.Max()))];
        foreach (AuditHead head in state.AuditHeads.Values)
        {
            if (head.Cluster != cluster)
            {
                former.RemoveAll(entry => entry.Hsm == head.Hsm); // A clone inherits the records of its source.
            }
            else if (!membership.Members.ContainsKey(head.Hsm) && !removals.Contains(head.Hsm))
            {
                former.Add((head.Hsm, head.Time > restored ? head.Time : restored));
            }
        }

        return [.. former.OrderBy(entry => entry.Hsm, StringComparer.Ordinal)];
    }
}
