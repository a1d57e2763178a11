using Strongroom.Files;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Settings;
using Strongroom.Store.Commits;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.ClusterKeyRotation;

/// <summary>
/// Decides when old cluster keys can be destroyed. All records must be re-encrypted, and every member must have stored the new key. Then two
/// periods of <see cref="ClusterSettings.KmsRetention"/> follow, so that a copy of that age always works:
/// 1. The epoch records stay. With them, an older copy of a state directory gets the new key. They are encrypted under the old keys.
/// 2. Nothing in the store needs the old keys. They stay for older copies of the store.
/// </summary>
internal sealed class OldKeys(ClusterView state, ClusterKeys keys, Resealer records, PassedTime passed)
{
    private TimeSpan Period => state.Settings.KmsRetention;

    /// <summary>When the last of the old keys can be destroyed; null if there are none, or if their first period has not begun.</summary>
    public DateTimeOffset? KeptUntil =>
        state.Membership.Rotation?.Retiring is [.., var last] && last.Before == keys.CurrentEpoch ? DestructionTimeOf(last) : null;

    /// <summary>The epoch before which this HSM must destroy its keys now; null if there are no such keys.</summary>
    public ulong? DestructibleBefore => state.Membership.Rotation?.OldestEpoch is { } oldest && CanDestroyBefore(oldest) ? oldest : null;

    public IEnumerable<string> ListUnconfirmed(ulong epoch) =>
        state.Membership.Members.Keys.Where(hsm => state.Membership.ConfirmedEpochOf(hsm) < epoch).Order(StringComparer.Ordinal);

    /// <summary>Returns the changes of the next due step, or none. Old keys pass through two waiting periods.</summary>
    public Change[] NextStep()
    {
        if (state.Membership.Rotation is not { } rotation)
        {
            return [];
        }

        TimeRecord now = passed.Look();
        ulong newest = keys.CurrentEpoch;
        bool hasOldKeys = newest > Math.Max(1, rotation.OldestEpoch);
        if (hasOldKeys && !rotation.Retiring.Exists(old => old.Before == newest) && IsFullyAdopted(newest))
        {
            var firstPeriod = new Retirement(newest, now.Wall, IsUnused: false);
            return [RotationRecord.Put(rotation with { Retiring = rotation.Retiring.Add(firstPeriod) })];
        }

        if (rotation.Retiring is [{ IsUnused: true } unused, ..] && IsOver(unused) && records.CountBefore(unused.Before) == 0)
        {
            // The second period is over, so the HSMs may destroy the keys.
            return [RotationRecord.Put(rotation with { Retiring = rotation.Retiring.RemoveAt(0), OldestEpoch = unused.Before })];
        }

        if (rotation.Retiring.Find(old => !old.IsUnused) is not { } waiting || !IsOver(waiting) || !IsFullyAdopted(waiting.Before))
        {
            return [];
        }

        // The first period is over, so delete the epoch records. They also determine which login tickets are too old,
        // so save that limit in TicketEpoch.
        var batch = EpochsUpTo(waiting.Before).Take(Committer.ChangesPerProposal - 1);
        Change[] deleted = [.. batch.Select(EpochRecord.PathOf).Select(Change.Delete)];
        if (deleted.Length > 0)
        {
            return [RotationRecord.Put(rotation with { TicketEpoch = state.Membership.OldestTicketEpoch }), .. deleted];
        }

        var secondPeriod = new Retirement(waiting.Before, now.Wall, IsUnused: true);
        return [RotationRecord.Put(rotation with { Retiring = rotation.Retiring.Replace(waiting, secondPeriod) })];

        bool IsOver(Retirement old) => now.IsOver(old.Since + Period, Period);
    }

    private DateTimeOffset DestructionTimeOf(Retirement old) => old.Since + (old.IsUnused ? Period : 2 * Period);

    private bool CanDestroyBefore(ulong oldest) => keys.OldestEpoch < oldest && records.CountBefore(oldest) == 0 && !EpochsUpTo(oldest).Any();

    // Whether all records are re-encrypted and all members have confirmed the epoch's key. The store's head needs no
    // check of its own, because each confirmation is a commit under that key.
    private bool IsFullyAdopted(ulong epoch) => records.CountBefore(epoch) == 0 && !ListUnconfirmed(epoch).Any();

    private IEnumerable<ulong> EpochsUpTo(ulong last) => state.Membership.Epochs.Where(epoch => epoch <= last);
}
