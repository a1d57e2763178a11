using System.Collections.Concurrent;
using System.Collections.Immutable;

namespace Strongroom.Hsm.Membership;

/// <summary>The cluster's HSMs, its certificate and its cluster keys, in memory.</summary>
/// <remarks>Changed only by the thread that applies commits, read by every thread.</remarks>
internal sealed class MembershipView
{
    private readonly ConcurrentDictionary<string, WithdrawnRecord> _withdrawn = new(StringComparer.Ordinal);

    // Every request needs this number, and Members.Count takes all locks of the dictionary.
    private volatile int _memberCount;

    public ConcurrentDictionary<string, Member> Members { get; } = new(StringComparer.Ordinal);

    /// <summary>Null until the first HSM has written it.</summary>
    public ClusterCertificate? Certificate { get; private set; }

    /// <summary>The next TLS key, encrypted as in <see cref="Certificate"/>; null if none was generated.</summary>
    public NextKeyRecord? NextKey { get; private set; }

    /// <summary>Null until the cluster has had a second epoch or a schedule.</summary>
    public RotationRecord? Rotation { get; private set; }

    /// <summary>The epochs whose records are in the store.</summary>
    public ImmutableSortedSet<ulong> Epochs { get; private set; } = [];

    /// <summary>Called when a rotation of the cluster key may have work to do, on the thread that applies commits.</summary>
    public Action RotationChanged { get; set; } = () => { };

    /// <summary>The oldest epoch whose login tickets are valid.</summary>
    public ulong OldestTicketEpoch { get; private set; }

    /// <summary>Whether no other HSM can write to the store. Other HSMs can only join if this one admits them.</summary>
    public bool IsAlone => _memberCount <= 1;

    /// <summary>
    /// The newest record format that is written. Every HSM that serves can read it. It is below <see cref="FormRecord.Baseline"/> only
    /// before the store's migrations have run.
    /// </summary>
    public int WrittenForm { get; private set; } = 1;

    /// <summary>
    /// Receives the key of a new epoch before any data is read that is encrypted with it. The second argument has the members by id; one of
    /// them must have generated the key.
    /// </summary>
    public Action<EpochKey, IReadOnlyDictionary<string, Member>> OnEpochKey { get; set; } = (_, _) => { };

    /// <summary>Raised after the members or the certificate have changed, on the thread that applies commits.</summary>
    public event Action? Changed;

    /// <summary>HSMs that were removed from the cluster without proof that they were erased.</summary>
    public IEnumerable<WithdrawnRecord> Unerased => Removed.Where(withdrawn => !withdrawn.IsErased);

    /// <summary>The HSMs whose removal is recorded, and which are no longer members.</summary>
    public IEnumerable<WithdrawnRecord> Removed =>
        _withdrawn.Values.Where(withdrawn => !Members.Values.Any(member => WithdrawnRecord.PathOf(member.IdentityKey) == withdrawn.Path));

    /// <summary>Whether a member's removal is recorded. Such a member may destroy its keys at any time.</summary>
    public bool IsLeaving(Member member) => IsWithdrawn(member.IdentityKey);

    /// <summary>The newest epoch whose key an HSM has stored. Every HSM has the first one.</summary>
    public ulong ConfirmedEpochOf(string hsm) => Rotation?.Holders.GetValueOrDefault(hsm, defaultValue: 1UL) ?? 1;

    public bool IsWithdrawn(string hsm) => _withdrawn.Values.Any(withdrawn => withdrawn.Hsm == hsm);

    public bool IsWithdrawn(ReadOnlyMemory<byte> identityKey) => _withdrawn.ContainsKey(WithdrawnRecord.PathOf(identityKey));

    /// <summary>Adds a decoded record. Returns false if it is not a membership record.</summary>
    public bool TryPut(object? record)
    {
        switch (record)
        {
            case Member member:
                Members[member.Hsm] = member;
                _memberCount = Members.Count;
                break;
            case ClusterCertificate certificate:
                Certificate = certificate;
                break;
            case EpochKey key:
                OnEpochKey(key, Members);
                OldestTicketEpoch = key.EndsTickets ? Math.Max(OldestTicketEpoch, key.Epoch) : OldestTicketEpoch;
                Epochs = Epochs.Add(key.Epoch);
                RotationChanged();
                return true;
            case RotationRecord rotation:
                Rotation = rotation;
                OldestTicketEpoch = Math.Max(OldestTicketEpoch, rotation.TicketEpoch);
                RotationChanged();
                return true;
            case WithdrawnRecord withdrawn:
                _withdrawn[withdrawn.Path] = withdrawn;
                return true;
            case NextKeyRecord next:
                NextKey = next;
                return true;
            case FormRecord written:
                WrittenForm = written.Form;
                return true;
            default:
                return false;
        }

        Changed?.Invoke(); // Only members and the certificate get here.
        return true;
    }

    /// <summary>Removes the record with this path. It ignores records of other types.</summary>
    public void Remove(string path)
    {
        if (path == NextKeyRecord.Path)
        {
            NextKey = null;
        }
        else if (path.StartsWith(EpochRecord.Prefix, StringComparison.Ordinal))
        {
            Epochs = Epochs.Except(Epochs.Where(epoch => EpochRecord.PathOf(epoch) == path));
        }
        else if (path.StartsWith(MemberRecord.Prefix, StringComparison.Ordinal))
        {
            Members.TryRemove(path[MemberRecord.Prefix.Length..], out _);
            _memberCount = Members.Count;
            Changed?.Invoke();
        }
        else
        {
            _withdrawn.TryRemove(path, out _);
        }
    }
}
