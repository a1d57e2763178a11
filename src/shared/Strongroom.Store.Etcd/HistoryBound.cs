namespace Strongroom.Store.Etcd;

/// <summary>
/// Decides when old history must be compacted, so that it does not use up etcd's quota. It counts the cluster's commits as the watch delivers them, including
/// those of other HSMs, and divides them into segments. If there are too many, the oldest one must be compacted.
/// Every HSM counts for itself. An HSM that has just committed also compacts.
/// </summary>
internal sealed class HistoryBound(EtcdStoreOptions options)
{
    private const int MaxSegments = 16;

    private readonly Lock _lock = new();

    // All fields below are protected by _lock.
    private readonly Queue<Revision> _segmentEnds = [];
    private Revision _lastCounted;
    private int _commits;
    private long _bytes;

    /// <summary>Counts a commit once, even if several watches deliver it. Ends the segment if it is full.</summary>
    public void CountCommit(Revision revision, long bytes)
    {
        lock (_lock)
        {
            if (revision <= _lastCounted)
            {
                return;
            }
            _lastCounted = revision;
            _commits++;
            _bytes += bytes;
            if (_commits >= options.HistoryCommits / MaxSegments || _bytes >= options.HistoryBytes / MaxSegments)
            {
                _segmentEnds.Enqueue(revision);
                _commits = 0;
                _bytes = 0;
            }
        }
    }

    /// <summary>Returns the revision up to which the history must be compacted now. Returns null if the history is short enough.</summary>
    public Revision? TakeCompactionRevision()
    {
        lock (_lock)
        {
            Revision? due = null;
            while (_segmentEnds.Count > MaxSegments)
            {
                due = _segmentEnds.Dequeue();
            }
            return due;
        }
    }
}
