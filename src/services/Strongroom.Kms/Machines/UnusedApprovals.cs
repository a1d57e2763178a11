using System.Collections.Concurrent;

namespace Strongroom.Kms.Machines;

/// <summary>Keeps approvals that the HSMs have used up for changes that were certainly not made, so that the next attempt needs no new ones.</summary>
internal sealed class UnusedApprovals(TimeProvider time)
{
    // Admins can no longer reject these approvals, so they end soon.
    private static readonly TimeSpan KeptFor = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<string, Approval> _byOperation = new();

    /// <summary>Returns the approval that an HSM has just given.</summary>
    public Approval Create(string operation) => new(operation, time.GetTimestamp());

    public void Keep(Approval approval) => _byOperation[approval.OperationText] = approval;

    /// <summary>Removes and returns the operation's approval, or null. Also drops all expired approvals.</summary>
    public Approval? Take(string operation)
    {
        foreach (var expired in _byOperation.Where(kept => time.GetElapsedTime(kept.Value.Timestamp) > KeptFor))
        {
            _byOperation.TryRemove(expired);
        }

        return _byOperation.TryRemove(operation, out var approval) ? approval : null;
    }

    internal sealed record Approval(string OperationText, long Timestamp);
}
