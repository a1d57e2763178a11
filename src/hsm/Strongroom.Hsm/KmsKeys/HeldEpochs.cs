using Strongroom.Hsm.KmsState;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.KmsKeys;

/// <summary>
/// Compares the domain keys of this HSM with the epochs that the store lists. The store or the HSM's state directory may be an older copy.
/// Epochs end in the order of their numbers. So only an epoch before the oldest listed one can have ended. Every other key is kept, and the
/// HSM adds its epoch to the store again.
/// </summary>
internal sealed class HeldEpochs(KmsView store, KeyTokenKeys keys)
{
    // Leaves room in the commit to delete the records of all holders.
    private const int MaxListedTogether = 64;

    /// <summary>Whether this HSM has the newest epoch's key. An old store can list earlier, destroyed ones.</summary>
    public bool HasNewest => store.Epochs.Values.MaxBy(epoch => epoch.Number) is not { } newest || Has(newest);

    /// <summary>Whether this HSM has the key under which the cluster encrypts new tokens.</summary>
    public bool CanSeal => HasKeyOf(store.SealingEpoch);

    /// <summary>The newest listed epoch whose key this HSM has; 0 if there is none.</summary>
    public ulong Newest => store.Epochs.Values.Where(Has).Select(epoch => epoch.Number).Append(store.NewestInStore).Max();

    /// <summary>Whether this HSM has a key that the store must list, but does not.</summary>
    public bool HasUnlisted => FindUnlisted().Any();

    private ulong OldestListed => store.Epochs.Keys.Concat(store.Secrets.Keys.Where(epoch => epoch > 0)).DefaultIfEmpty().Min();

    public bool Has(TokenEpoch epoch) => keys.Has(epoch.Number, epoch.Check);

    /// <summary>Whether the cluster has KMS servers, and each has reported only tokens of later epochs.</summary>
    public bool IsUnused(ulong epoch)
    {
        var servers = store.Servers.Values.ToArray();
        return servers.Length > 0 && servers.All(server => store.Renewals.GetValueOrDefault(server.Name) > epoch);
    }

    /// <summary>Destroys the keys of ended epochs, and returns whether there were any.</summary>
    public bool DestroyEnded()
    {
        ulong oldest = OldestListed;
        // Keep the old keys until this HSM has the newest one. Otherwise it could be left without any key.
        return HasNewest && keys.Destroy(epoch => epoch < oldest && IsUnused(epoch));
    }

    /// <summary>Proposes records for the epochs that this HSM has a key for, but that the store lacks.</summary>
    public Proposal<Outcome> ProposeMissingEpochs(ISealedView view, DateTimeOffset now)
    {
        ulong[] unlisted = [.. FindUnlisted().Take(MaxListedTogether)];
        foreach (ulong number in keys.EpochsInFile)
        {
            view.Version(KmsRecords.PathOfEpoch(number)); // makes the change depend on the record
        }

        // An epoch normally begins when all HSMs have its key. But the store may list the same number with another
        // HSM's unused key. Then our epoch begins at once, so that the other HSM gives up its key. The HSMs' reports
        // may refer to that key, so they are deleted.
        bool replacesOtherKey = Array.Exists(unlisted, store.Epochs.ContainsKey);
        DateTimeOffset? begun = replacesOtherKey || !CanSeal ? now : null;
        var epochs = unlisted.Select(number => new TokenEpoch(number, keys.CheckValueOf(number), begun, now));
        var puts = epochs.Select(epoch => Change.Put(KmsRecords.PathOfEpoch(epoch.Number), KmsRecords.Write(epoch)));
        var deletes = replacesOtherKey ? store.Holders.Keys.Select(hsm => Change.Delete(KmsRecords.PathOfHolder(hsm))) : [];
        return Proposal.Write(Outcome.Ok, [.. puts, .. deletes]);
    }

    private bool HasKeyOf(ulong number) => store.Epochs.TryGetValue(number, out TokenEpoch? epoch) ? Has(epoch) : keys.Has(number);

    // Returns the epochs in this HSM's key file that the store has lost, or lists with a different, unused key.
    private IEnumerable<ulong> FindUnlisted()
    {
        ulong oldest = OldestListed;
        return keys.EpochsInFile.Where(IsUnlisted).Order();

        bool IsUnlisted(ulong number) => store.Epochs.TryGetValue(number, out TokenEpoch? listed) ? HasOtherUnusedKey(listed) : IsLost(number);
        bool HasOtherUnusedKey(TokenEpoch listed) => listed.Begun is null && !Has(listed);
        bool IsLost(ulong number) => number > oldest && !store.Secrets.ContainsKey(number);
    }
}
