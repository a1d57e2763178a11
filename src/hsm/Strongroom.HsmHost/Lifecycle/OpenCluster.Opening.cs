using System.Formats.Cbor;
using System.Text;
using Strongroom.Audit;
using Strongroom.Crypto;
using Strongroom.Hsm;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Membership;
using Strongroom.HsmHost.Forwarding;
using Strongroom.HsmHost.Identity;
using Strongroom.HsmHost.Membership;
using Strongroom.HsmHost.State;
using Strongroom.HsmHost.Trust;
using Strongroom.HsmHost.Trust.Tpm;
using Strongroom.Store;
using Strongroom.Store.Anchors;
using Strongroom.Store.Backups;
using Strongroom.Store.Commits;
using Strongroom.Store.Heads;
using Strongroom.Store.Sealing;
using HsmPlace = Strongroom.Files.HsmPlace;

namespace Strongroom.HsmHost.Lifecycle;

// Creates a cluster, and opens the store of an existing one.
internal sealed partial class OpenCluster
{
    /// <summary>Creates a new cluster with its first records, head and anchor.</summary>
    /// <returns>The cluster, and the one-time code that activates it.</returns>
    public static async Task<(OpenCluster Cluster, string Code)> CreateAsync(
        StateDirectory state,
        RootKey root,
        HardwareIdentity hardware,
        ClusterIdentity identity,
        ClusterMode mode,
        TimeProvider clock,
        Action<string> notice,
        CancellationToken cancel
    )
    {
        state.Remove(AnchorItem); // This may exist if an earlier creation was interrupted.
        SealedStore? opened = null;
        using var anchorKey = root.Derive(AnchorItem);
        var birth = await Module.CreateAsync(Options(state, root, hardware, identity, clock, notice), mode, OpenNewAsync, identity.Keys, cancel);
        var born = new OpenCluster(state, root, hardware, identity, opened!, birth.Module, clock);
        await born.FindOwnPlaceAsync(clock);
        return (born, birth.Code);

        async Task<SealedStore> OpenNewAsync(IRecordConsumer consumer, CancellationToken token)
        {
            var store = await CreateStoreAsync(new StoreLocation(state), token);
            await SealedStore.CreateAsync(store, identity.Keys, token);
            var anchor = Anchor.Create(state.File(AnchorItem), anchorKey, identity.Cluster, new StoreHsmId(state.Hsm.Hsm));
            return opened = await SealedStore.OpenAsync(store, identity.Keys, anchor, consumer, token);
        }
    }

    // Nothing was written yet, so the HSM only refuses the request, which can be repeated.
    private static async Task<IStore> CreateStoreAsync(StoreLocation store, CancellationToken cancel)
    {
        try
        {
            return await store.CreateAsync(cancel);
        }
        catch (StoreFullException full)
        {
            throw new NotNowException(full.Message);
        }
    }

    /// <summary>Opens an existing cluster. All records are read and verified against the head and the anchor.</summary>
    /// <exception cref="StoreException">The store is not what this HSM remembers, or it can't be read.</exception>
    public static async Task<OpenCluster> OpenAsync(
        StateDirectory state,
        RootKey root,
        HardwareIdentity hardware,
        TimeProvider clock,
        Action<string> notice,
        CancellationToken cancel
    )
    {
        var acceptance = new StoreAcceptance(state, root);
        for (var attempt = 1; ; attempt++)
        {
            var decision = acceptance.Read();
            var identity = ClusterIdentity.Open(state, root);
            try
            {
                return await TryOpenAsync(state, root, hardware, identity, decision, clock, notice, cancel);
            }
            catch (UnacceptedStoreException) when (decision is not null)
            {
                // The store is not the one that was accepted.
                identity.Dispose();
                acceptance.Forget();
                throw;
            }
            catch (StoreException e) when (attempt < Attempts && (decision is not null || StoreAcceptance.IsOfUnknownEpoch(e)) && !PassingFault.Is(e))
            {
                // Another HSM may have just begun an epoch. If so, this HSM gets the key of that epoch and tries again.
                identity.Dispose();
                if (!await acceptance.HasNewEpochAsync(cancel))
                {
                    throw;
                }
            }
            catch
            {
                identity.Dispose();
                throw;
            }
        }
    }

    private static async Task<OpenCluster> TryOpenAsync(
        StateDirectory state,
        RootKey root,
        HardwareIdentity hardware,
        ClusterIdentity identity,
        (Acceptance Accepted, string Admins)? decision,
        TimeProvider clock,
        Action<string> notice,
        CancellationToken cancel
    )
    {
        SealedStore? opened = null;
        Module? module = null;
        SecretBuffer? drawn = null;
        try
        {
            module = await Module.OpenAsync(Options(state, root, hardware, identity, clock, notice), OpenKnownAsync, identity.Keys, cancel, BeginEpoch);
            if (module.Mode != ClusterMode.Fips && state.Hsm.Fips is not null)
            {
                throw new StateException($"{OnlyForFipsMode}. Remove \"fips\" from {state.File(StateDirectory.HsmFileName)}");
            }

            if (drawn is not null)
            {
                identity.KeepEpoch(module.Position.Epoch, drawn.Span);
            }

            var cluster = new OpenCluster(state, root, hardware, identity, opened!, module, clock);
            if (decision is { } made)
            {
                await new StoreAcceptance(state, root).RecordAsync(module, made.Accepted, made.Admins);
            }

            await cluster.FindOwnPlaceAsync(clock);
            return cluster;
        }
        catch
        {
            if (module is not null)
            {
                await module.DisposeAsync();
            }

            if (opened is not null)
            {
                await opened.DisposeAsync();
            }

            throw;
        }
        finally
        {
            drawn?.Dispose();
        }

        // If admins accept the store on several HSMs at the same time, each HSM generates a key. The commit decides which key the epoch
        // gets. So the key is stored only after the commit, and the other HSMs get it from the store.
        (EpochKey, IReadOnlyList<Member>)? BeginEpoch(IReadOnlyList<Member> stored)
        {
            if (decision is not { Accepted: var accepted } || (!accepted.IsFor(opened!.Position) && opened.Damaged.Count == 0))
            {
                return null; // The epoch has already begun, or somebody has restored another store, which needs no acceptance.
            }

            drawn = SecretBuffer.Random(ClusterKeys.KeyLength);
            var epoch = Math.Max(identity.Keys.CurrentEpoch, StoreAcceptance.LastEpochBefore(accepted)) + 1;
            identity.Keys.Add(epoch, SecretBuffer.CopyOf(drawn.Span));

            // A backup contains the HSMs that were members at that time, but none of them has the restored store. So this HSM is the only
            // member. An older store lacks the HSMs that were added since, and would give the new key to those that were removed.
            var members = accepted.IsOfBackup ? [] : new LastMembers(state, root).ReadIfNewer(accepted.Head) ?? stored;
            if (!members.Any(member => member.Hsm == state.Hsm.Hsm))
            {
                members = [.. members, Self(state, root, hardware, identity.Cluster, clock.GetUtcNow())];
            }

            var removesHsms = !accepted.IsOfBackup && stored.ExceptBy(members.Select(member => member.Hsm), member => member.Hsm).Any();
            return (new EpochKeys(state, root, hardware, identity).Write(epoch, drawn.Span, members, endsTickets: removesHsms), members);
        }

        async Task<SealedStore> OpenKnownAsync(IRecordConsumer consumer, CancellationToken token) =>
            opened = await OpenStoreAsync(
                state,
                root,
                identity,
                consumer,
                decision?.Accepted,
                async (store, anchor) =>
                {
                    await new EpochKeys(state, root, hardware, identity).CatchUpAsync(store, token);

                    // If admins have accepted the store, their decision applies, even if other HSMs have seen newer records.
                    if (decision is null)
                    {
                        await LearnFromOthersAsync(state, root, hardware, identity, store, anchor, token);
                    }
                },
                token
            );
    }

    // Asks the other HSMs for the newest head that they have seen, because they may have served while this HSM was down. If the store does
    // not contain this head, it is an older copy or another store.
    private static async Task LearnFromOthersAsync(
        StateDirectory state,
        RootKey root,
        HardwareIdentity hardware,
        ClusterIdentity identity,
        IStore store,
        Anchor anchor,
        CancellationToken cancel
    )
    {
        var stored = await StoredMembership.ReadAsync(store, identity.Keys, cancel);
        if (stored.Certificate is not { Certificate.Length: > 0 } certificate)
        {
            return;
        }

        var question = new HeadQuestion(state.Hsm.Hsm, hardware, identity);
        var others = new KnownMembers(state, root)
            .Trusted(identity.Cluster.Value, hardware.PublicKey, stored.Members)
            .Values.Where(member => member.Hsm != state.Hsm.Hsm);
        foreach (var seen in (await Task.WhenAll(others.Select(other => question.AskAsync(other, certificate, default, default, cancel)))).OfType<SeenHead>())
        {
            anchor.Learn(seen.Position, seen.Hash, seen.From);
        }
    }

    /// <summary>Creates the store and the anchor of a cluster from a backup.</summary>
    public static async Task FillAsync(
        StateDirectory state,
        RootKey root,
        StoreClusterId cluster,
        IAsyncEnumerable<IReadOnlyList<StoredRecord>> pages,
        ulong epoch,
        CancellationToken cancel
    )
    {
        state.Remove(AnchorItem, StoreAcceptance.Item); // These may exist if a restore was interrupted.
        var store = await new StoreLocation(state).CreateAsync(cancel);
        await using (store)
        {
            await StoreCopy.WriteAsync(store, pages, cancel);
        }

        using var anchorKey = root.Derive(AnchorItem);
        Anchor.CreateForBackup(state.File(AnchorItem), anchorKey, cluster, new StoreHsmId(state.Hsm.Hsm), epoch).Dispose();
    }

    /// <summary>Opens and verifies the cluster's store.</summary>
    /// <param name="prepare">Called with the store and this HSM's anchor before the store is read.</param>
    internal static async Task<SealedStore> OpenStoreAsync(
        StateDirectory state,
        RootKey root,
        ClusterIdentity identity,
        IRecordConsumer consumer,
        Acceptance? accepted,
        Func<IStore, Anchor, Task> prepare,
        CancellationToken cancel
    )
    {
        using var anchorKey = root.Derive(AnchorItem);
        var anchor = Anchor.Open(state.File(AnchorItem), anchorKey, identity.Cluster, new StoreHsmId(state.Hsm.Hsm));
        IStore store;
        try
        {
            store = await new StoreLocation(state).OpenAsync(cancel);
        }
        catch
        {
            anchor.Dispose();
            throw;
        }

        try
        {
            if (RootFile.Find(state.Path)?.Tpm is { } tpm && new RollbackCounter(state.Path, tpm, root).ReadHead() is var (position, hash))
            {
                anchor.Remember(position, hash);
            }

            await prepare(store, anchor);
        }
        catch
        {
            anchor.Dispose();
            await store.DisposeAsync();
            throw;
        }

        return await SealedStore.OpenAsync(store, identity.Keys, anchor, consumer, cancel, accepted);
    }
}
