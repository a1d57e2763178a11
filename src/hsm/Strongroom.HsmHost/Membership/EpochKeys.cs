using Strongroom.Hsm.Membership;
using Strongroom.Store;
using Strongroom.Store.Sealing;

namespace Strongroom.HsmHost.Membership;

/// <summary>Sends the key of a new epoch to all members, and receives the keys that other members have generated.</summary>
internal sealed class EpochKeys(StateDirectory state, RootKey root, HardwareIdentity identity, ClusterIdentity cluster)
{
    private string Cluster => cluster.Cluster.Value;

    /// <summary>Generates the key of an epoch. This HSM gets it from the store, like the other members.</summary>
    public EpochKey Generate(ulong epoch, IEnumerable<Member> members, bool endsTickets)
    {
        using var key = SecretBuffer.Random(ClusterKeys.KeyLength);
        return SealForMembers(epoch, key.Span, members, endsTickets);
    }

    /// <summary>Encrypts the key of an epoch for each member, and signs the result.</summary>
    public EpochKey SealForMembers(ulong epoch, ReadOnlySpan<byte> key, IEnumerable<Member> members, bool endsTickets)
    {
        var envelopes = new Dictionary<string, ReadOnlyMemory<byte>>(StringComparer.Ordinal);
        foreach (var member in members)
        {
            envelopes[member.Hsm] = KeyEnvelope.Seal(member.WrappingKey.Span, Purpose(epoch), key);
        }

        var epochKey = new EpochKey(epoch, state.Hsm.Hsm, endsTickets, envelopes);
        return epochKey with { Signature = identity.AuditSigner.Sign(epochKey.Statement(Cluster)) };
    }

    /// <summary>Takes over the key of an epoch that this HSM does not have yet.</summary>
    /// <exception cref="StoreDamagedException">The key was not signed by one of these members.</exception>
    public void VerifyAndAdopt(EpochKey epochKey, IReadOnlyDictionary<string, Member> trustedById)
    {
        if (cluster.Keys.Has(epochKey.Epoch))
        {
            return;
        }

        var signer = trustedById.GetValueOrDefault(epochKey.DrawnBy);
        if (signer is null || !HardwareProof.IsSignedBy(signer.IdentityKey.Span, epochKey.Statement(Cluster), epochKey.Signature.Span))
        {
            throw new StoreDamagedException(
                $"the key of epoch {epochKey.Epoch}",
                $"it says that {epochKey.DrawnBy} generated it, but this HSM does not know that member, or its signature is missing. If all HSMs that this one knew were replaced while it was down, remove it and add a new one"
            );
        }

        if (!epochKey.Envelopes.ContainsKey(state.Hsm.Hsm))
        {
            throw new StoreException($"{state.Hsm.Hsm} was taken out of {Cluster} and gets no keys any more: delete it");
        }

        using var key = TryOpen(epochKey)
            ?? throw new StoreDamagedException(
                $"the key of epoch {epochKey.Epoch}",
                "this HSM's envelope does not open. If its directory is a copy from before a change of its root of trust, put back a newer copy, replace the HSM, or restore a backup"
            );
        cluster.AddEpoch(epochKey.Epoch, key.Span);
    }

    /// <summary>Takes over the keys of epochs that began while this HSM was down or cut off. Call this before the store is scanned.</summary>
    public async Task CatchUpAsync(IStore store, CancellationToken cancel)
    {
        // Each epoch's key record is encrypted under the previous epoch's key, so several rounds may be needed.
        // A signer's member record may need the newest key. So collect all keys first, and verify them at the end.
        using var tentativeKeys = EpochKeyItem.Read(cluster.CopyKeys(), cluster.Cluster, EpochKeyItem.Name);
        StoredMembership stored;
        int knownEpochs;
        do
        {
            knownEpochs = tentativeKeys.Count;
            stored = await StoredMembership.ReadAsync(store, tentativeKeys, cancel);
            foreach (var epoch in stored.Epochs)
            {
                if (!tentativeKeys.Has(epoch.Epoch) && TryOpen(epoch) is { } key)
                {
                    tentativeKeys.Add(epoch.Epoch, key);
                }
            }
        } while (tentativeKeys.Count > knownEpochs);

        var trusted = new KnownMembers(state, root).FindTrustedSigners(Cluster, identity.PublicKey, stored.Members);
        foreach (var epoch in stored.Epochs)
        {
            VerifyAndAdopt(epoch, trusted);
        }
    }

    private SecretBuffer? TryOpen(EpochKey epochKey) =>
        epochKey.Envelopes.TryGetValue(state.Hsm.Hsm, out var envelope) ? MemberKey.TryOpenEnvelope(state, root, Purpose(epochKey.Epoch), envelope.Span) : null;

    private string Purpose(ulong epoch) => $"epoch {epoch} of {Cluster}";
}
