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

/// <summary>The module of a cluster and its store, which is open and verified. The HSM's life cycle owns this object.</summary>
internal sealed partial class OpenCluster : IAsyncDisposable
{
    /// <summary>The refusal's text. A FIPS module needs FIPS mode, because the other mode offers algorithms that the module does not have.</summary>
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
        new LastMembers(_state, _root).Keep(members, _store.Shown);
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

    public async ValueTask DisposeAsync()
    {
        await Module.DisposeAsync();
        await _store.DisposeAsync();
        _identity.Dispose();
    }

    // The first HSM writes its own member record and the data that all HSMs of the cluster share. The first start with a store of the first
    // release does the same. Later starts write only a changed address.
    private async Task FindOwnPlaceAsync(TimeProvider clock)
    {
        try
        {
            if (Module.Membership.Certificate is null)
            {
                await Module.Membership.FoundAsync(
                    Self(_state, _root, _hardware, _identity.Cluster, clock.GetUtcNow()),
                    new ClusterCertificate(_identity.SealTlsKey(), _identity.Certificate, _identity.Anchor)
                );
            }

            await Module.Membership.MoveAsync(_state.Hsm.Hsm, _state.Hsm.Address, _state.Hsm.DataEndPoint.Port);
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
        hardware.CopyCertificatesTo(folder);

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
                        Version = RootOfTrust
                            .Of(state.Hsm.RootOfTrust, state.Path, state.Hsm.Hsm)
                            .AddTo(state.Hsm.Fips is { } fips ? $"{options.Version} with {fips.Describe()}" : options.Version),
                    },
                    hardware.AuditSigner
                ),
            TokenKeys = new TokenKeyItem(state, root),
            TakeEpochKey = (key, members) => new EpochKeys(state, root, hardware, identity).Take(key, members),
        };
    }
}
