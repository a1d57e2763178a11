namespace Strongroom.Store.Etcd;

/// <summary>
/// The newest state of etcd that this process knows. After etcd is restored from a snapshot, it counts its revisions from the snapshot's revision. A watch that
/// waits for a later revision would then receive nothing.
/// So every answer is compared with the state that was known when the request was sent.
/// </summary>
internal sealed class LastSeen(EtcdLocation location)
{
    private readonly Lock _lock = new();

    // All fields below are protected by _lock.
    private ulong _cluster;
    private long _revision;
    private long _commit;
    private StoreDamagedException? _rollback;

    public long Revision
    {
        get
        {
            lock (_lock)
            {
                return _revision;
            }
        }
    }

    /// <summary>The revision of the store's newest commit that this process has made or read.</summary>
    public long Commit
    {
        get
        {
            lock (_lock)
            {
                return _commit;
            }
        }
    }

    public void RecordCommit(long commit)
    {
        lock (_lock)
        {
            _commit = Math.Max(_commit, commit);
        }
    }

    /// <summary>Detects a rollback by the store's newest commit. Other writers can hide one in etcd's revision.</summary>
    /// <param name="knownAtRequest">The value of <see cref="Commit"/> when the request was sent.</param>
    /// <exception cref="StoreDamagedException">The store's newest commit is older than that.</exception>
    public void CheckCommit(long knownAtRequest, long newest)
    {
        lock (_lock)
        {
            if (newest < knownAtRequest)
            {
                throw _rollback ??= CreateRollbackError($"its newest commit is at revision {newest}, after one at {knownAtRequest}");
            }
        }

        RecordCommit(newest);
    }

    /// <summary>Checks that etcd was not replaced or rolled back, and records the answer's revision.</summary>
    /// <param name="knownRevision">The newest revision seen before the request. Answers can arrive out of order.</param>
    /// <exception cref="StoreDamagedException">The answer comes from another etcd, or from an older state of this one.</exception>
    public void CheckAnswer(long knownRevision, ResponseHeader header)
    {
        lock (_lock)
        {
            if (_cluster != 0 && header.ClusterId != _cluster)
            {
                _rollback ??= CreateRollbackError($"it is another etcd now (cluster id {header.ClusterId:x}, before {_cluster:x})");
            }
            if (header.Revision < knownRevision)
            {
                _rollback ??= CreateRollbackError($"it is at revision {header.Revision}, after it had reached {knownRevision}");
            }
            if (_rollback is not null)
            {
                throw _rollback; // thrown again later, even after the revision has grown again
            }
            _cluster = header.ClusterId;
            _revision = Math.Max(_revision, header.Revision);
        }
    }

    /// <summary>Whether an answer comes from the etcd that this process has used until now. Use this for answers that have no revision.</summary>
    public bool IsSameEtcd(ResponseHeader header)
    {
        lock (_lock)
        {
            return _cluster == header.ClusterId;
        }
    }

    private StoreDamagedException CreateRollbackError(string evidence) =>
        new(
            location.ToString(),
            $"etcd was put back to an older state while this HSM used it: {evidence}. If somebody restored it on purpose, start the HSM again and follow what its status says"
        );
}
