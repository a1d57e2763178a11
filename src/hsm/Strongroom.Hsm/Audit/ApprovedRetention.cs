namespace Strongroom.Hsm.Audit;

/// <summary>Follows the retention in the cluster's record. Under a quorum, an edit of hsm.json can't make the log keep less. Thread-safe.</summary>
internal sealed class ApprovedRetention(ClusterView state)
{
    private volatile Parsed _last = new(Records: null, AuditRetention.Default);

    /// <summary>Returns the retention that admins have approved. Null if the cluster needs no approvals.</summary>
    public AuditRetention? Find()
    {
        if (state.Quorum.Cluster < 2)
        {
            return null;
        }

        Parsed last = _last;
        SharedRecordSet records = state.Shared;
        if (!ReferenceEquals(last.Records, records))
        {
            last = new(records, Read(records));
            _last = last;
        }

        return last.Retention;
    }

    private static AuditRetention Read(SharedRecordSet records)
    {
        try
        {
            return AuditRetention.Parse(SharedJson.ReadSetting(records.ByName.GetValueOrDefault(AuditRetention.Record)));
        }
        catch (Exception failure) when (SharedJson.IsMalformed(failure))
        {
            return AuditRetention.Default; // A record that was written without a quorum was never validated.
        }
    }

    private sealed record Parsed(SharedRecordSet? Records, AuditRetention Retention);
}
