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
    public bool IsUnused(ulong epoch) =>
        store.Servers.Values.ToArray() is { Length: > 0 } servers && Array.TrueForAll(servers, server => store.Renewals.GetValueOrDefault(server.Name) > epoch);

    /// <summary>Destroys the keys of ended epochs, and returns whether there were any.</summary>
    public bool DestroyEnded()
    {
        ulong oldest = OldestListed;
        // An HSM that lacks the newest key keeps the old ones, because it has nothing else.
        return HasNewest && keys.Destroy(epoch => epoch < oldest && IsUnused(epoch));
    }

    /// <summary>Records this HSM's epochs that the store lacks. They usually begin once all HSMs have them.</summary>
    public Proposal<Outcome> ProposeMissingEpochs(ISealedView view, DateTimeOffset now)
    {
        ulong[] unlisted = [.. FindUnlisted().Take(MaxListedTogether)];
        foreach (ulong number in keys.EpochsInFile)
        {
            view.Version(KmsRecords.PathOfEpoch(number)); // makes the change depend on the record
        }

        // If the store lists one of these numbers, another HSM has generated a key for it that nobody has used. Our
        // epoch then begins at once, so that the other HSM gives up its key, and the reports of that key are deleted.
        bool replacesOtherKey = Array.Exists(unlisted, store.Epochs.ContainsKey);
        DateTimeOffset? begun = replacesOtherKey || !CanSeal ? now : null;
        var epochs = unlisted.Select(number => new TokenEpoch(number, keys.CheckOf(number), begun, now));
        var puts = epochs.Select(epoch => Change.Put(KmsRecords.PathOfEpoch(epoch.Number), KmsRecords.Write(epoch)));
        var deletes = replacesOtherKey ? store.Holders.Keys.Select(hsm => Change.Delete(KmsRecords.PathOfHolder(hsm))) : [];
        return Proposal.Write(Outcome.Ok, [.. puts, .. deletes]);
    }

    private bool HasKeyOf(ulong number) => store.Epochs.TryGetValue(number, out TokenEpoch? epoch) ? Has(epoch) : keys.Has(number);

    // This HSM's epochs that the store has lost, or lists with another key that was never used.
    private IEnumerable<ulong> FindUnlisted()
    {
        ulong oldest = OldestListed;
        return keys.EpochsInFile.Where(IsUnlisted).Order();

        bool IsUnlisted(ulong number) =>
            store.Epochs.TryGetValue(number, out TokenEpoch? listed)
                ? listed.Begun is null && !Has(listed)
                : number > oldest && !store.Secrets.ContainsKey(number);
    }
}
