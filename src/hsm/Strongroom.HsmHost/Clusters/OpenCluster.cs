using Strongroom.Hsm;
using Strongroom.Hsm.Membership;
using Strongroom.HsmHost.Lifecycle;
using Strongroom.HsmHost.Membership;
using Strongroom.Store;
using Strongroom.Store.Anchors;

namespace Strongroom.HsmHost.Clusters;

/// <summary>The module of a cluster and its store, which is open and verified. The HSM's life cycle owns this object.</summary>
internal sealed class OpenCluster(
    StateDirectory state,
    RootKey root,
    HardwareIdentity hardware,
    ClusterIdentity identity,
    SealedStore store,
    Module module,
    TimeProvider clock
) : IAsyncDisposable
{
    public const string AuditItem = "audit";

    // This HSM's public wrapping key, if it has ever replaced it. Steps write it, and status requests read it.
    private volatile byte[]? _newMemberKey;

    public Module Module => module;

    public Anchor Anchor => store.Anchor;

    /// <summary>Whether the cluster key is encrypted for a wrapping key that an earlier root of trust of this HSM opens.</summary>
    public bool UsesFormerMemberKey =>
        _newMemberKey is { } key && Module.Membership.Members.Any(member => member.Hsm == state.Hsm.Hsm && !member.WrappingKey.Span.SequenceEqual(key));

    public string AuditFolder => state.File(AuditItem);

    public ClusterIdentity Identity => identity;

    /// <summary>Sends the keys of new epochs to the members.</summary>
    public EpochKeys EpochKeys => new(state, root, hardware, identity);

    public static Member CreateOwnMember(StateDirectory state, RootKey root, HardwareIdentity hardware, StoreClusterId cluster, DateTimeOffset now)
    {
        using var wrapping = MemberKey.Open(state, root);
        var self = new Member(state.Hsm.Hsm, hardware.PublicKey, wrapping.ReadPoint(), state.Hsm.Address, state.Hsm.DataEndPoint.Port, state.Hsm.Zone, now);
        return self with { Endorsement = hardware.AuditSigner.Sign(self.Statement(cluster.Value)) };
    }

    /// <summary>Replaces this HSM's wrapping key in the store if it is outdated. That also replaces the cluster key.</summary>
    /// <returns>Why this is not possible now. Null if it is done or not needed.</returns>
    public async Task<string?> PublishMemberKeyAsync()
    {
        using var key = MemberKey.WasReplaced(state) ? MemberKey.Open(state, root) : null;
        _newMemberKey = key?.ReadPoint(); // Set this first, because UsesFormerMemberKey reads it.
        try
        {
            if (!UsesFormerMemberKey)
            {
                return null;
            }

            var replaced = await Module.Rotation.ReplaceWrappingKeyAsync(state.Hsm.Hsm, _newMemberKey, CancellationToken.None);
            return replaced.Cause?.Text;
        }
        catch (Exception fault) when (PassingFault.IsTemporary(fault))
        {
            return PassingFault.Describe(fault);
        }
    }

    /// <summary>Takes over the current members and certificate from the store.</summary>
    /// <returns>Whether the certificate has changed.</returns>
    /// <exception cref="StoreException">This HSM was removed from the cluster.</exception>
    public bool FollowMembership()
    {
        var members = Module.Membership.Members;
        if (members.Count > 0 && !members.Any(member => member.Hsm == state.Hsm.Hsm))
        {
            throw new StoreException($"{state.Hsm.Hsm} was taken out of {identity.Cluster}: delete it");
        }

        new KnownMembers(state, root).Save(members);
        new LastMembers(state, root).Save(members, store.VisiblePosition);
        SaveHsmAddresses(members);
        return Module.Membership.Certificate is { } certificate && identity.AdoptIfChanged(certificate, hardware, clock.GetUtcNow());
    }

    // Writes the addresses of the HSMs for other programs on this machine. If the disk is full, the HSM continues without this. The next
    // change of members writes them again.
    private void SaveHsmAddresses(IEnumerable<Member> members)
    {
        try
        {
            Files.HsmPlace.Keep(state.Path, [.. members.Select(member => new Files.HsmPlace(member.Hsm, member.Address, member.Port, member.Zone))]);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException) { }
    }

    /// <summary>Copies all records as they are stored, encrypted and from the same moment.</summary>
    public Task CopyAsync(Func<IReadOnlyList<StoredRecord>, Task> take, CancellationToken cancel) => store.CopyAsync(take, cancel);

    public async ValueTask DisposeAsync()
    {
        using (identity)
        await using (store)
        {
            await Module.DisposeAsync();
        }
    }

    /// <summary>
    /// Updates this HSM's address in the store, and then adopts the store's members and certificate.
    /// If the store has no certificate yet, first writes it and this HSM's member record.
    /// </summary>
    public async Task RegisterSelfAsync()
    {
        try
        {
            if (Module.Membership.Certificate is null)
            {
                var self = CreateOwnMember(state, root, hardware, identity.Cluster, clock.GetUtcNow());
                await Module.Membership.WriteFirstMemberAsync(self, new ClusterCertificate(identity.SealTlsKey(), identity.Certificate, identity.Anchor));
            }

            await Module.Membership.UpdateMemberAsync(state.Hsm.Hsm, state.Hsm.Address, state.Hsm.DataEndPoint.Port);
        }
        catch (StoreException failure) when (!failure.Fatal)
        {
            // The HSM can serve even if the disk is full. The next start tries again.
        }

        FollowMembership();
    }
}
