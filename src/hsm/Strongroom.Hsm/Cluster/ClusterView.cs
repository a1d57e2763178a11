using System.Collections.Concurrent;
using System.Collections.Immutable;
using Strongroom.Audit;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Time;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Cluster;

/// <summary>The decoded records of the cluster, in this HSM's memory. Only <see cref="RecordFollower"/> changes them.</summary>
internal sealed class ClusterView(Clock clock)
{
    // At 2,000 creations a second there are 1.2 million in ten minutes.
    private const int MaxRecent = 2_000_000;

    public TokenObjects Objects { get; } = new();

    public UserTable Users { get; } = new();

    /// <summary>The label from C_InitToken in development mode. It is not a record, so only this process knows it.</summary>
    public string? TokenLabel { get; set; }

    public RecentCreations Recent { get; } = new(RecentCreations.Kept, MaxRecent);

    /// <summary>
    /// Records of completed requests by path, with the time since boot at which this HSM has read them. The wall clock of the HSM that
    /// wrote a record may be wrong by hours.
    /// </summary>
    public ConcurrentDictionary<string, TimeSpan> DoneRequests { get; } = new();

    /// <summary>The newest stored heads of the HSMs' audit logs, by path.</summary>
    public ConcurrentDictionary<string, AuditHead> AuditHeads { get; } = new();

    public ClusterSettings Settings
    {
        get;
        set
        {
            field = value;
            SettingsChanged?.Invoke();
        }
    } = ClusterSettings.Default;

    public event Action? SettingsChanged;

    /// <summary>The settings of the programs beside the HSMs.</summary>
    public SharedRecordSet Shared { get; set; } = SharedRecordSet.Empty;

    /// <summary>Requests for approvals and former passwords, by path.</summary>
    public ImmutableDictionary<string, ModuleRecord> ModuleRecords { get; set; } = ImmutableDictionary<string, ModuleRecord>.Empty;

    /// <summary>How many approvals the admins' services need.</summary>
    public QuorumSettings Quorum { get; set; } = QuorumSettings.Initial;

    public MembershipView Membership { get; } = new();

    public KmsView Kms { get; } = new();

    /// <summary>CAs whose client certificates the cluster accepts, by reference.</summary>
    public ConcurrentDictionary<int, ClientTrustAnchor> Anchors { get; } = new();

    /// <summary>Whether clients need a certificate.</summary>
    public bool IsMtlsEnforced { get; set; }

    /// <summary>Raised after the trust anchors or their enforcement have changed, on the thread that applies commits.</summary>
    public event Action? MtlsChanged;

    /// <summary>
    /// Whether all existing records have been read. Records that arrive after that were committed just now. Before that, only the wall
    /// clock shows the age of an object.
    /// </summary>
    public bool IsOpen { get; set; }

    /// <summary>
    /// The sequence of the newest commit that a restore needs. After a start it is that of the store's head, because deletions leave no record.
    /// </summary>
    public ulong LastChange { get; set; }

    /// <summary>Null until the record has been read.</summary>
    public CreationRecord? Cluster { get; set; }

    /// <summary>Returns the paths of completed requests' records that are old enough to be deleted.</summary>
    public IReadOnlyList<string> ExpiredRequests(int limit)
    {
        TimeSpan now = clock.Now.SinceBoot;
        return [.. DoneRequests.Where(request => now - request.Value > RecentCreations.Kept).Take(limit).Select(request => request.Key)];
    }

    public void RaiseMtlsChanged() => MtlsChanged?.Invoke();
}
