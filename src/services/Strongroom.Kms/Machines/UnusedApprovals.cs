using System.Collections.Concurrent;

namespace Strongroom.Kms.Machines;

/// <summary>Keeps approvals that the HSMs have used up for changes that were certainly not made, so that the next attempt needs no new ones.</summary>
internal sealed class UnusedApprovals(TimeProvider time)
{
    // Admins can no longer reject these approvals, so they end soon.
    private static readonly TimeSpan KeptFor = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<string, Approval> _byAct = new();

    /// <summary>Returns the approval that an HSM has just given.</summary>
    public Approval Create(string act) => new(act, time.GetTimestamp());

    public void Keep(Approval approval) => _byAct[approval.Act] = approval;

    /// <returns>Null if no approval of this act is kept.</returns>
    public Approval? Take(string act)
    {
        foreach (var expired in _byAct.Where(kept => time.GetElapsedTime(kept.Value.Timestamp) > KeptFor))
        {
            _byAct.TryRemove(expired);
        }

        return _byAct.TryRemove(act, out var approval) ? approval : null;
    }

    internal sealed record Approval(string Act, long Timestamp);
}
