using System.Formats.Cbor;
using System.Text;
using Strongroom.Audit;
using Strongroom.Crypto;
using Strongroom.Hsm;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Membership;
using Strongroom.Node.Birth;
using Strongroom.Node.Forwarding;
using Strongroom.Node.Membership;
using Strongroom.Node.State;
using Strongroom.Node.Trust;
using Strongroom.Node.Trust.Tpm;
using Strongroom.Store;
using Strongroom.Store.Anchors;
using Strongroom.Store.Backups;
using Strongroom.Store.Commits;
using Strongroom.Store.Heads;
using Strongroom.Store.Sealing;
using HsmPlace = Strongroom.Files.HsmPlace;

namespace Strongroom.Node.Life;

/// <summary>The module of a cluster and its store, which is open and verified. The HSM's life cycle owns this object.</summary>
internal sealed class OpenCluster : IAsyncDisposable
{
    /// <summary>The reason: the other mode offers algorithms that the module does not have.</summary>
    public const string OnlyForFipsMode = "this HSM has a FIPS module, which is only for clusters in FIPS mode";

    private const string AnchorItem = "anchor";
    private const string AuditItem = "audit";
    private const string TimeItem = "time.json";
    private const int Attempts = 3;

    private readonly StateDirectory _state;
    private readonly RootKey _root;
    private readonly HardwareIdentity _hardware;
    private readonly ClusterIdentity _identity;
    private readonly SealedStore _store;
    private readonly TimeProvider _clock;

    private OpenCluster(
        StateDirectory state,
        RootKey root,
        HardwareIdentity hardware,
        ClusterIdentity identity,
        SealedStore store,
        Module module,
        TimeProvider clock
    )
    {
        (_state, _root, _hardware) = (state, root, hardware);
        AuditFolder = state.File(AuditItem);
        _identity = identity;
        _store = store;
        _clock = clock;
        Module = module;
    }

    /// <summary>
    /// Whether this program writes no audit log. This is true only in builds that measure the cost of the log. It is a switch in their
    /// runtime configuration, which no setting and no environment variable can change.
    /// </summary>
    public static bool KeepsNoLog => AppContext.TryGetSwitch("Strongroom.NoAuditLog", out var off) && off;

    /// <summary>The module.</summary>
    public Module Module { get; }

    /// <summary>The folder of the audit log.</summary>
    public string AuditFolder { get; }

    /// <summary>The cluster's keys and certificates.</summary>
    public ClusterIdentity Identity => _identity;

    /// <summary>Sends the keys of new epochs to the members.</summary>
    public EpochKeys EpochKeys => new(_state, _root, _hardware, _identity);

    /// <summary>Completes with the reason when the HSM must stop serving.</summary>
    public Task<Exception> Broken => Module.Fault;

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
        var birth = await Module
            .CreateAsync(Options(state, root, hardware, identity, clock, notice), mode, OpenNewAsync, identity.Keys, cancel)
            .ConfigureAwait(false);
        var born = new OpenCluster(state, root, hardware, identity, opened!, birth.Module, clock);
        await born.FindOwnPlaceAsync(clock).ConfigureAwait(false);
        return (born, birth.Code);

        async Task<SealedStore> OpenNewAsync(IRecordConsumer consumer, CancellationToken token)
        {
            var store = await CreateStoreAsync(new ClusterStore(state), token).ConfigureAwait(false);
            await SealedStore.CreateAsync(store, identity.Keys, token).ConfigureAwait(false);
            var anchor = Anchor.Create(state.File(AnchorItem), anchorKey, identity.Cluster, new StoreHsmId(state.Hsm.Hsm));
            return opened = await SealedStore.OpenAsync(store, identity.Keys, anchor, consumer, token).ConfigureAwait(false);
        }
    }

    // Nothing was written yet, so the HSM only refuses the request, which can be repeated.
    private static async Task<IStore> CreateStoreAsync(ClusterStore store, CancellationToken cancel)
    {
        try
        {
            return await store.CreateAsync(cancel).ConfigureAwait(false);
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
            if (decision is { Accepted: { IsOfBackup: false } accepted })
            {
                // Earlier versions stored the key of a new epoch before the epoch was committed.
                EpochKeyItem.ForgetAfter(state, root, StoreAcceptance.LastEpochBefore(accepted));
            }

            var identity = ClusterIdentity.Open(state, root);
            try
            {
                return await TryOpenAsync(state, root, hardware, identity, decision, clock, notice, cancel).ConfigureAwait(false);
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
                if (!await acceptance.HasNewEpochAsync(cancel).ConfigureAwait(false))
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
            module = await Module
                .OpenAsync(Options(state, root, hardware, identity, clock, notice), OpenKnownAsync, identity.Keys, cancel, BeginEpoch)
                .ConfigureAwait(false);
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
                await new StoreAcceptance(state, root).RecordAsync(module, made.Accepted, made.Admins).ConfigureAwait(false);
            }

            await cluster.FindOwnPlaceAsync(clock).ConfigureAwait(false);
            return cluster;
        }
        catch
        {
            if (module is not null)
            {
                await module.DisposeAsync().ConfigureAwait(false);
            }

            if (opened is not null)
            {
                await opened.DisposeAsync().ConfigureAwait(false);
            }

            throw;
        }
        finally
        {
            drawn?.Dispose();
        }

        // If admins accept the store on several HSMs at the same time, each HSM generates a key. The commit decides which key the epoch
        // gets. So the key is stored only after the commit, and the other HSMs get it from the store.
        (EpochKey, Member?)? BeginEpoch(IReadOnlyList<Member> members)
        {
            if (decision is not { Accepted: var accepted } || (opened!.Position != accepted.Head && opened.Damaged.Count == 0))
            {
                return null; // The epoch has already begun, or somebody has restored another store, which needs no acceptance.
            }

            drawn = SecretBuffer.Random(ClusterKeys.KeyLength);
            var epoch = Math.Max(identity.Keys.CurrentEpoch, StoreAcceptance.LastEpochBefore(accepted)) + 1;
            identity.Keys.Add(epoch, SecretBuffer.CopyOf(drawn.Span));

            // A backup contains the HSMs that were members at that time, but none of them has the restored store. So this HSM is the only
            // member. A store of the first release does not contain any members.
            var only = accepted.IsOfBackup || members.Count == 0 ? Self(state, root, hardware, identity.Cluster, clock.GetUtcNow()) : null;
            return (new EpochKeys(state, root, hardware, identity).Write(epoch, drawn.Span, only is null ? members : [only], endsTickets: false), only);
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
                        await new EpochKeys(state, root, hardware, identity).CatchUpAsync(store, token).ConfigureAwait(false);

                        // If admins have accepted the store, their decision applies, even if other HSMs have seen newer records.
                        if (decision is null)
                        {
                            await LearnFromOthersAsync(state, root, hardware, identity, store, anchor, token).ConfigureAwait(false);
                        }
                    },
                    token
                )
                .ConfigureAwait(false);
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
        var stored = await StoredMembership.ReadAsync(store, identity.Keys, cancel).ConfigureAwait(false);
        if (stored.Certificate is not { Certificate.Length: > 0 } certificate)
        {
            return;
        }

        var question = new HeadQuestion(state.Hsm.Hsm, hardware, identity);
        var others = new KnownMembers(state, root)
            .Trusted(identity.Cluster.Value, hardware.PublicKey, stored.Members)
            .Values.Where(member => member.Hsm != state.Hsm.Hsm);
        foreach (
            var seen in (
                await Task.WhenAll(others.Select(other => question.AskAsync(other, certificate, default, default, cancel))).ConfigureAwait(false)
            ).OfType<SeenHead>()
        )
        {
            anchor.Learn(seen.Position, seen.Hash, seen.From);
        }
    }

    /// <summary>Creates the anchor of an HSM that joins a cluster.</summary>
    public static void RememberHead(StateDirectory state, RootKey root, StoreClusterId cluster, HeadPosition position, HeadHash hash)
    {
        state.Remove(AnchorItem, StoreAcceptance.Item); // These may exist if joining was interrupted.
        using var anchorKey = root.Derive(AnchorItem);
        Anchor.CreateAt(state.File(AnchorItem), anchorKey, cluster, new StoreHsmId(state.Hsm.Hsm), position, hash).Dispose();
    }

    /// <summary>Removes the anchor and any acceptance, so that this HSM can no longer open its cluster.</summary>
    public static void Forget(StateDirectory state) => state.Remove(AnchorItem, StoreAcceptance.Item);

    // Returns the member record of this HSM.
    private static Member Self(StateDirectory state, RootKey root, HardwareIdentity hardware, StoreClusterId cluster, DateTimeOffset now)
    {
        using var wrapping = MemberKey.Open(state, root);
        var self = new Member(state.Hsm.Hsm, hardware.PublicKey, wrapping.ReadPoint(), state.Hsm.Address, state.Hsm.DataEndPoint.Port, state.Hsm.Zone, now);
        return self with { Endorsement = hardware.AuditSigner.Sign(self.Statement(cluster.Value)) };
    }

    /// <summary>Takes over the current members and certificate from the store.</summary>
    /// <returns>Whether the certificate has changed.</returns>
    /// <exception cref="StoreException">This HSM was removed from the cluster.</exception>
    public bool FollowMembership()
    {
        var members = Module.Membership.Members;
        if (members.Count > 0 && !members.Any(member => member.Hsm == _state.Hsm.Hsm))
        {
            throw new StoreException($"{_state.Hsm.Hsm} was taken out of {_identity.Cluster}: delete it");
        }

        new KnownMembers(_state, _root).Keep(members);
        KeepPlaces(members);
        return Module.Membership.Certificate is { } certificate && _identity.Take(certificate, _hardware, _clock.GetUtcNow());
    }

    // Writes the addresses of the HSMs for other programs on this machine. If the disk is full, the HSM continues without this. The next
    // change of members writes them again.
    private void KeepPlaces(IEnumerable<Member> members)
    {
        try
        {
            HsmPlace.Keep(_state.Path, [.. members.Select(member => new HsmPlace(member.Hsm, member.Address, member.Port, member.Zone))]);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException) { }
    }

    /// <summary>Copies all records as they are stored, encrypted and from the same moment.</summary>
    public Task CopyAsync(Func<IReadOnlyList<StoredRecord>, Task> take, CancellationToken cancel) => _store.CopyAsync(take, cancel);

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
        var store = await new ClusterStore(state).CreateAsync(cancel).ConfigureAwait(false);
        await using (store.ConfigureAwait(false))
        {
            await StoreCopy.WriteAsync(store, pages, cancel).ConfigureAwait(false);
        }

        using var anchorKey = root.Derive(AnchorItem);
        Anchor.CreateForBackup(state.File(AnchorItem), anchorKey, cluster, new StoreHsmId(state.Hsm.Hsm), epoch).Dispose();
    }

    public async ValueTask DisposeAsync()
    {
        await Module.DisposeAsync().ConfigureAwait(false);
        await _store.DisposeAsync().ConfigureAwait(false);
        _identity.Dispose();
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
            store = await new ClusterStore(state).OpenAsync(cancel).ConfigureAwait(false);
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

            await prepare(store, anchor).ConfigureAwait(false);
        }
        catch
        {
            anchor.Dispose();
            await store.DisposeAsync().ConfigureAwait(false);
            throw;
        }

        return await SealedStore.OpenAsync(store, identity.Keys, anchor, consumer, cancel, accepted).ConfigureAwait(false);
    }

    // The first HSM writes its own member record and the data that all HSMs of the cluster share. The first start with a store of the first
    // release does the same. Later starts write only a changed address.
    private async Task FindOwnPlaceAsync(TimeProvider clock)
    {
        try
        {
            if (Module.Membership.Certificate is null)
            {
                await Module
                    .Membership.FoundAsync(
                        Self(_state, _root, _hardware, _identity.Cluster, clock.GetUtcNow()),
                        new ClusterCertificate(_identity.SealTlsKey(), _identity.Certificate, _identity.Anchor)
                    )
                    .ConfigureAwait(false);
            }

            await Module.Membership.MoveAsync(_state.Hsm.Hsm, _state.Hsm.Address, _state.Hsm.DataEndPoint.Port).ConfigureAwait(false);
        }
        catch (StoreException passing) when (!passing.Fatal)
        {
            // The HSM can serve even if the disk is full. The next start tries again.
        }

        FollowMembership();
    }

    private static ModuleOptions Options(
        StateDirectory state,
        RootKey root,
        HardwareIdentity hardware,
        ClusterIdentity identity,
        TimeProvider clock,
        Action<string> notice
    )
    {
        var folder = state.File(AuditItem);
        Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);

        // With the certificates, anybody who has a copy of the folder can verify it. They are written only if they have changed, because
        // writing needs space on the disk, which may be full.
        var certificates = Path.Combine(folder, LogFiles.Certificates);
        var text = Encoding.UTF8.GetBytes($"{hardware.OwnerCertificate}\n{hardware.ManufacturerCertificate}");
        if (!File.Exists(certificates) || !File.ReadAllBytes(certificates).AsSpan().SequenceEqual(text))
        {
            DurableFile.Write(certificates, text);
        }

        var passed = new Files.PassedTime(state.File(TimeItem), clock, Files.BootClock.System);
        var options = state.Hsm.Audit.ToOptions(
            folder,
            identity.Cluster.Value,
            state.Hsm.Hsm,
            clock,
            receiver => ForwardPosition.Read(ForwardPosition.FileOf(state, receiver)).Sequence,
            notice
        );
        return new(identity.Cluster.Value, state.Hsm.Hsm)
        {
            Clock = clock,
            Passwords = state.Hsm.RootOfTrust == RootOfTrustKind.File && !state.Has(RootFile.Item) ? PasswordCost.DevelopmentLogin : PasswordCost.Login,
            FipsProvider = SelfTests.FipsProvider,
            Notice = notice,
            Passed = passed,
            Audit = KeepsNoLog
                ? null
                : new AuditSetup(
                    options with
                    {
                        Passed = passed,
                        Version = state.Hsm.Fips is { } fips ? $"{options.Version} with {fips.Describe()}" : options.Version,
                    },
                    hardware.AuditSigner
                ),
            TokenKeys = new TokenKeyItem(state, root),
            TakeEpochKey = (key, members) => new EpochKeys(state, root, hardware, identity).Take(key, members),
        };
    }
}
