using Strongroom.Files;
using Strongroom.Hsm.Membership;
using Strongroom.Store.Commits;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.ClusterKeyRotation;

/// <summary>Creates the changes that bring a new cluster key into use. Each method returns no changes if its step is not due.</summary>
internal sealed class NewKeys(
    string hsm,
    Func<ulong, IReadOnlyList<Member>, EpochKey> drawEpochKey,
    ClusterView state,
    ClusterKeys keys,
    LastingKeys lasting,
    PassedTime passed
)
{
    // Old keys accumulate while a member is down. The schedule then pauses, because all keys must fit into the admission of a new HSM.
    private const int MaxScheduledKeys = 400;

    // Programs that are in use renew their tickets every five minutes, so they keep their logins.
    private static readonly TimeSpan OldTicketLifetime = TimeSpan.FromMinutes(15);

    private readonly MembershipView _membership = state.Membership;

    public bool IsScheduledNow =>
        _membership.Rotation is { Days: > 0 } rotation
        && rotation.Epoch == keys.CurrentEpoch
        && keys.Count < MaxScheduledKeys
        && passed.Look().Since(rotation.Begun) >= TimeSpan.FromDays(rotation.Days);

    /// <summary>Whether this HSM still has to report that it has stored the newest key.</summary>
    public bool MustConfirm => _membership.Members.ContainsKey(hsm) && _membership.ConfirmedEpochOf(hsm) < keys.CurrentEpoch;

    private DateTimeOffset Now => passed.Look().Wall;

    /// <summary>Begins the next epoch. Its key is random, and only the members' own wrapping keys decrypt it.</summary>
    /// <param name="isOrdered">Whether a person has ordered it. Then the old key may have leaked.</param>
    /// <param name="changed">A member's new record, if the same commit replaces the stored one.</param>
    public Change[] BeginEpoch(ISealedView view, bool isOrdered, Member? changed = null)
    {
        var members = _membership.Members.Values.Select(member => member.Hsm == changed?.Hsm ? changed : member);
        EpochKey key = drawEpochKey(keys.CurrentEpoch + 1, [.. members]);
        RotationRecord rotation = lasting.GetOrCreateRecord(Now);
        RotationRecord next = rotation with
        {
            Epoch = key.Epoch,
            Begun = Now,
            OrderedEpoch = isOrdered ? key.Epoch : rotation.OrderedEpoch,
            MinTokenEpoch = state.Kms.NewestEpoch + 1,
        };
        Change[] changes = [EpochRecord.Put(key, sealedUnder: view.Position.Epoch), RotationRecord.Put(next)];
        // If the old key may have leaked, the cluster's next TLS key may have leaked with it.
        return isOrdered ? [.. changes, Change.Delete(NextKeyRecord.Path)] : changes;
    }

    public Change[] SetSchedule(int days) => [RotationRecord.Put(lasting.GetOrCreateRecord(Now) with { Days = days })];

    /// <summary>Records that this HSM has stored the key of an epoch, and forgets HSMs that were removed.</summary>
    public Change[] Confirm(ulong epoch)
    {
        RotationRecord rotation = lasting.GetOrCreateRecord(Now);

        // Removing an HSM or accepting a store begins an epoch without updating this record. If that has happened,
        // update the record now. The rotation schedule then counts from now.
        rotation = rotation.Epoch < epoch ? rotation with { Epoch = epoch, Begun = Now } : rotation;
        IEnumerable<string> removed = rotation.Holders.Keys.Except(_membership.Members.Keys);
        return [RotationRecord.Put(rotation with { Holders = rotation.Holders.RemoveRange(removed).SetItem(hsm, epoch) })];
    }

    /// <summary>Ends old login tickets soon after an ordered rotation, as a leaked key could forge them.</summary>
    public Change[] EndOldTickets()
    {
        if (_membership.Rotation is not { } rotation || rotation.TicketEpoch >= rotation.OrderedEpoch)
        {
            return [];
        }

        bool isDue = passed.Look().Since(rotation.Begun) >= OldTicketLifetime;
        return isDue ? [RotationRecord.Put(rotation with { TicketEpoch = rotation.OrderedEpoch })] : [];
    }
}
