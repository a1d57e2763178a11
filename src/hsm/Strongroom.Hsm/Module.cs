using Strongroom.Files;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.ClusterKeyRotation;
using Strongroom.Hsm.Requests;
using Strongroom.Hsm.Sessions;
using Strongroom.Metrics;
using Strongroom.Store;
using Strongroom.Store.Heads;

namespace Strongroom.Hsm;

/// <summary>
/// The whole HSM. A listener calls it for its connections; there is a property for each area. It does not know the protocol or the network.
/// All methods of the areas are thread-safe. Methods that do not return a task neither wait nor commit. Memory that is passed to a method
/// may be read until its task completes.
/// A refusal is returned as an <see cref="Outcome"/>. An exception means that something is broken, and the HSM must stop.
/// </summary>
public sealed partial class Module : IAsyncDisposable
{
    // A reply has room for a limited number of counters.
    private const int MaxNamedUsers = 16;

    // Longer than etcd needs to change its leader.
    private static readonly TimeSpan StoreTimeout = TimeSpan.FromSeconds(2);

    private readonly SealedStore _store;
    private readonly ModuleParts _parts;
    private readonly CurrentView _view;
    private readonly RotationWork _rotation;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task[] _background;
    private Task<Exception>? _fault;

    private Module(ModuleParts parts, SealedStore store)
    {
        _store = store;
        _parts = parts;
        _view = new CurrentView(store, parts.State, parts.Options.BootClock);
        Logins = new LoginRequests(parts.Options, parts.State, parts.Journal, parts.Instances, parts.Logins, parts.LoginService, parts.Sessions);
        Users = new UserRequests(parts.State, parts.Journal, parts.Sessions, parts.Logins, parts.LoginService, parts.Accounts, parts.Handover, parts.Gate);
        UserReports = new UserReports(parts.State, parts.Logins, parts.Options.Clock);
        Development = new DevelopmentRequests(parts.Options.Cluster, parts.State, parts.Committer, parts.Accounts, parts.Journal);
        Sessions = new SessionRequests(parts.Options, parts.State, parts.Journal, parts.Sessions);
        Objects = new ObjectRequests(parts.Creations, parts.Sessions, parts.Keeper, parts.Maker, parts.Finder, parts.Reader, parts.Search);
        Keys = new KeyRequests(
            parts.Options,
            parts.Mode,
            parts.State,
            parts.Journal,
            parts.Creations,
            parts.Sessions,
            parts.Sharing,
            parts.Maker,
            parts.Statements,
            parts.Operations
        );
        Crypto = new CryptoRequests(parts.Mode, parts.State, parts.Journal, parts.Sessions, parts.Logins, parts.Operations);

        Cluster = new ClusterRequests(parts.Options, parts.Mode, parts.State, parts.Committer, parts.Journal, parts.Logins, parts.Gate);
        var jobs = new SharedRecords.JobRules(parts.State, parts.Options.Hsm);
        Jobs = new JobRequests(parts.State, parts.Committer, jobs);
        var clock = new Time.Clock(parts.Options.Clock, parts.Options.BootClock);
        SharedRecords = new SharedRecordRequests(parts.State, parts.Committer, parts.Journal, parts.Requests, jobs, clock);
        Approvals = parts.Requests;
        AdminPasswords = new AdminPasswordRequests(parts.AdminCredentials, parts.Requests, parts.State.Users, parts.Committer, parts.Journal);
        Rights = new RightsRequests(parts.State, parts.KeyTokenRing, parts.Requests);
        TrailAnchors = new TrailAnchors(parts.Options.Hsm, parts.State, parts.Committer, clock);
        Quorum = new QuorumRequests(
            parts.Options,
            parts.State,
            parts.Journal,
            parts.Logins,
            parts.Accounts,
            parts.Gate,
            parts.Ring,
            parts.Tokens,
            parts.Quorum
        );
        Mtls = new MtlsRequests(parts.State, parts.Journal, parts.Logins, parts.Gate, parts.Mtls);
        Renewals = new RenewalRequests(parts.Options.Cluster, parts.AdminCredentials, parts.Mtls, parts.Journal);
        Audit = new AuditRequests(parts.Options.Cluster, parts.Mode, parts.State, parts.Log, parts.Journal, parts.Logins, parts.Tickets);
        Probe = new KeyProbe(Audit, parts.Options.Clock);
        Membership = new MembershipRequests(parts.Options, parts.State, parts.Committer, parts.AdminCredentials, parts.Journal);
        Zeroization = new ZeroizationRequests(parts.Options, parts.Committer, parts.Journal, parts.Gate, Membership);
        KeyPartners = new KeyPartnerRequests(
            parts.State,
            parts.Committer,
            parts.Journal,
            parts.Logins,
            parts.KeyTokenSecrets,
            parts.KeyTokenRing,
            parts.Gate,
            parts.Options,
            parts.Mode
        );
        Replicas = new ReplicaRequests(
            parts.State,
            parts.Lasting,
            parts.SealedKeys,
            parts.Committer,
            parts.Gate,
            parts.Journal,
            parts.Creations.Events,
            parts.Accounts
        );
        NewAdmins = new NewAdminRequests(parts.Options, parts.Keys, parts.State, parts.Committer, parts.Accounts, parts.Gate, parts.Journal);
        KeyTokens = new KeyTokenRequests(
            parts.State,
            parts.Committer,
            parts.Journal,
            parts.KeyTokenSecrets,
            parts.Counters,
            parts.Options,
            parts.Keys,
            parts.KeyTokenRing,
            parts.Fips,
            parts.Mode
        );
        KmsRotation = new KmsRotationRequests(
            parts.State,
            parts.Committer,
            parts.Logins,
            parts.Journal,
            parts.Gate,
            parts.KeyTokenRing,
            parts.TokenEpochs,
            parts.Passed
        );
        KmsServers = new KmsServerRequests(
            parts.State,
            parts.Committer,
            parts.Logins,
            parts.Journal,
            parts.AdminCredentials,
            parts.Gate,
            parts.KeyTokenSecrets,
            parts.TokenEpochs,
            KeyTokens
        );
        var newKeys = new NewKeys(parts.Options.Hsm, parts.Options.DrawEpochKey, parts.State, parts.Keys, parts.Lasting, parts.Passed);
        var oldKeys = new OldKeys(parts.State, parts.Keys, store.Resealer, parts.Passed);
        _rotation = new RotationWork(
            parts.Options.Clock,
            parts.Options.Notice,
            parts.Options.KeepClusterKeys,
            store,
            parts.Keys,
            newKeys,
            oldKeys,
            new InnerSecrets(parts.Keys, parts.SealedKeys),
            parts.Journal
        );
        Rotation = new RotationRequests(parts.State, store, parts.Keys, newKeys, oldKeys, _rotation, parts.Gate, parts.Journal);
        parts.State.Membership.RotationChanged = (Action)_rotation.Wake + parts.TokenEpochs.Wake;
        _background =
        [
            Task.Run(() => _rotation.RunAsync(_stopping.Token)),
            new Sweeper(parts.Instances, parts.State, parts.Committer, parts.Options.Clock).RunAsync(_stopping.Token),
            parts.TokenEpochs.RunAsync(_stopping.Token),
        ];
    }

    /// <summary>Attaches instances, logs them in and out, and changes the user's own PIN.</summary>
    public LoginRequests Logins { get; }

    public UserRequests Users { get; }

    public UserReports UserReports { get; }

    public NewAdminRequests NewAdmins { get; }

    public DevelopmentRequests Development { get; }

    public SessionRequests Sessions { get; }

    /// <summary>Creates, copies, finds, reads, changes and destroys objects.</summary>
    public ObjectRequests Objects { get; }

    /// <summary>Generates, wraps, derives, shares and attests keys.</summary>
    public KeyRequests Keys { get; }

    /// <summary>Encrypts, signs, hashes and generates random bytes.</summary>
    public CryptoRequests Crypto { get; }

    /// <summary>Describes the cluster, and changes its settings and certificate.</summary>
    public ClusterRequests Cluster { get; }

    /// <summary>Stores the settings that the cluster's machines share.</summary>
    public SharedRecordRequests SharedRecords { get; }

    public JobRequests Jobs { get; }

    public RightsRequests Rights { get; }

    public TrailAnchors TrailAnchors { get; }

    /// <summary>The requests that wait for admins.</summary>
    public Quorum.ApprovalRequests Approvals { get; }

    /// <summary>Checks the passwords of admins, and approves requests with them.</summary>
    public AdminPasswordRequests AdminPasswords { get; }

    /// <summary>Approves operations that need several users.</summary>
    public QuorumRequests Quorum { get; }

    /// <summary>Decides which clients may connect.</summary>
    public MtlsRequests Mtls { get; }

    /// <summary>Renews certificates after they have expired.</summary>
    public RenewalRequests Renewals { get; }

    public AuditRequests Audit { get; }

    public KeyProbe Probe { get; }

    /// <summary>Admits and removes HSMs of the cluster, and distributes certificate and keys to them.</summary>
    public MembershipRequests Membership { get; }

    /// <summary>Replaces the cluster key.</summary>
    public RotationRequests Rotation { get; }

    /// <summary>Decides whether an admin may zeroize this HSM.</summary>
    public ZeroizationRequests Zeroization { get; }

    public KmsServerRequests KmsServers { get; }

    /// <summary>Replaces the KMS's metadata key and the identities of its servers.</summary>
    public KmsRotationRequests KmsRotation { get; }

    /// <summary>Sends multi-Region KMS keys to other clusters, and receives keys from them.</summary>
    public KeyPartnerRequests KeyPartners { get; }

    /// <summary>Exports and imports users and keys for clones of the cluster.</summary>
    public ReplicaRequests Replicas { get; }

    /// <summary>Creates and uses the keys of KMS servers, which store them as encrypted tokens.</summary>
    public KeyTokenRequests KeyTokens { get; }

    /// <summary>The parts of the module, for tests that control the time.</summary>
    internal ModuleParts Parts => _parts;

    /// <summary>The cluster's mode, which can't be changed.</summary>
    public ClusterMode Mode => _parts.Mode;

    /// <summary>The newest commit that this HSM has fully applied.</summary>
    public Position Position => new(_store.Position.Epoch, _store.Position.Sequence);

    /// <summary>
    /// The newest commit of which a reply may already show a part. Every reply contains it, so that no other HSM answers this client with
    /// older data.
    /// </summary>
    public Position Shown => new(_store.VisiblePosition.Epoch, _store.VisiblePosition.Sequence);

    /// <summary>Position and hash of the newest commit that this HSM has applied.</summary>
    public (HeadPosition Position, HeadHash Hash) Newest => _store.Newest;

    public HeadId NewestId => _store.NewestId;

    /// <inheritdoc cref="SealedStore.Lacks"/>
    public bool Lacks(Store.Anchors.WitnessedHead seen) => _store.Lacks(seen);

    public ulong OwnCommits => _store.OwnCommits;

    /// <summary>Whether this HSM can answer from memory: its view is recent, and not behind the client's.</summary>
    public bool IsCurrent(Position seen) => Position >= seen && _view.IsFresh;

    /// <summary>How long a client may cache what is read after this call, so that no change stays unseen for longer than revocation-within.</summary>
    public TimeSpan CurrentFor => _view.Remaining;

    /// <summary>Whether one of these token objects is unknown here, but another HSM may have just created it.</summary>
    public bool MayLackObjects(ReadOnlySpan<ulong> handles) => _view.MayLackObjects(handles);

    /// <summary>Whether the cluster has other HSMs. They may have created objects that this one does not know.</summary>
    public bool HasOtherHsms => !_parts.State.Membership.IsAlone;

    /// <summary>Reads other HSMs' commits from the store. Does not wait for a store that is unreachable.</summary>
    /// <returns>Whether this HSM may answer now. If not, the client tries another one.</returns>
    public ValueTask<bool> CatchUpAsync(Position seen, CancellationToken cancel) => _view.CatchUpAsync(seen, cancel);

    /// <summary>Reads the store once, even if the cluster has only one HSM.</summary>
    /// <returns>Why the store could not be read; null if it was read.</returns>
    public async ValueTask<string?> FindStoreTroubleAsync(CancellationToken cancel)
    {
        using var deadline = new AnswerDeadline(StoreTimeout, _parts.Options.Clock, cancel);
        try
        {
            await _view.ReadAsync().WaitAsync(deadline.Token);
            return null;
        }
        catch (OperationCanceledException) when (deadline.IsOver)
        {
            return $"the store does not answer within {StoreTimeout.TotalSeconds:0} s";
        }
        catch (StoreException failure)
        {
            return failure.Message;
        }
    }

    /// <inheritdoc cref="IStore.Members"/>
    public IReadOnlyList<StoreMember> StoreMembers => _store.Members;

    /// <summary>Completes with the cause when something is broken. The HSM must then stop serving.</summary>
    public Task<Exception> Fault => _fault ??= WaitForFaultAsync();

    /// <summary>Returns the most important counters of this HSM. strongroom_operations_total is exact.</summary>
    public IReadOnlyList<Counter> ReadCounters() => [.. _parts.Counters.Read(), .. ReadStateCounters()];

    /// <summary>Returns all counters for /metrics, including roles, refusal codes and this HSM's position.</summary>
    public IReadOnlyList<Counter> ReadMetrics() =>
        [
            .. _parts.Counters.ReadByRole(),
            .. ReadStateCounters(),
            Gauge("strongroom_epoch", Position.Epoch),
            Gauge("strongroom_sequence", Position.Sequence),
            .. Membership.Members.Select(member =>
                Gauge($"strongroom_member{{member=\"{member.Hsm}\",address=\"{member.Address}\",zone=\"{member.Zone}\"}}", 1)
            ),
        ];

    /// <summary>Returns how long operations took inside this HSM, by use and mechanism, and how long searches took.</summary>
    public IReadOnlyList<Histogram> ReadLatencies() => [.. _parts.Counters.ReadLatencies(), Objects.ReadLatencies()];

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await Task.WhenAll(_background).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (CallingInstance caller in _parts.Instances.All)
        {
            _parts.Sessions.CloseAll(caller);
        }

        _rotation.Dispose();
        _parts.Dispose();
        if (_parts.Log is not null)
        {
            await _parts.Log.DisposeAsync();
        }

        _stopping.Dispose();
    }

    private IEnumerable<Counter> ReadStateCounters() =>
        [
            .. _parts.Log?.ReadStatus().ToCounters() ?? [],
            .. Logins.ReadCounters(),
            .. Rotation.Status.ToCounters(),
            .. _parts.History.FindOlderTrustedKeys().Select(key => Gauge($"strongroom_older_trusted_key{{key=\"{key}\"}}", 1)),
            .. Mode == ClusterMode.Fips ? _parts.Fips.ReadCounters() : [],
            Gauge("strongroom_users", (ulong)_parts.State.Users.Count),
            Gauge("strongroom_users_max", Accounts.MaxUsers),
            Gauge("strongroom_approvers", CountApprovers()),
            .. FindUsersSharingAKey().Select(user => Gauge($"strongroom_shared_approval_key{{user=\"{user}\"}}", 1)),
            Gauge("strongroom_named_approvals", Convert.ToUInt64(_parts.State.Settings.NamedApprovals)),
            Gauge("strongroom_approvals_needed", (ulong)_parts.State.Quorum.Highest),
            Gauge("strongroom_kms_servers", (ulong)_parts.State.Kms.Servers.Count),
            .. _parts.State.Kms.Servers.Keys.Select(server => Gauge($"strongroom_kms_server_lag_seconds{{server=\"{server}\"}}", LagSecondsOf(server))),
            Gauge("strongroom_keys", (ulong)_parts.State.Objects.Count),
            Gauge("strongroom_sessions", (ulong)_parts.Budget.Sessions.Count),
            Gauge("strongroom_session_objects", (ulong)_parts.Budget.Objects.Count),
            Gauge("strongroom_open_operations", (ulong)_parts.Budget.Operations.Count),
            Gauge("strongroom_instances", _parts.Instances.ReadLimit().Used),
            .. ReadLimits().SelectMany(limit => limit.ToCounters()),
            Gauge("strongroom_live_keys", (ulong)_parts.Live.Count),
            .. ReadStoreMembers()
                .Select(member => Gauge($"strongroom_store_member_up{{member=\"{member.Name}\",address=\"{member.Address}\"}}", member.IsUp ? 1UL : 0UL)),
        ];

    private static Counter Gauge(string name, ulong value) => new(name, value, IsGauge: true);

    // Filters and shortens untrusted text for a metric label. A counter's whole name has at most 128 characters.
    // Shortened text keeps its end, because the names of store members differ there.
    private static string ToMetricLabel(string text, int maxLength)
    {
        var allowed = string.Concat(text.Where(letter => char.IsAsciiLetterOrDigit(letter) || "-_.:/[]".Contains(letter, StringComparison.Ordinal)));
        if (allowed.Length <= maxLength)
        {
            return allowed;
        }

        string ending = "..." + allowed[^6..];
        return allowed[..(maxLength - ending.Length)] + ending;
    }

    // Waits until the store stops, a background task fails or the audit log breaks, and returns the cause.
    private async Task<Exception> WaitForFaultAsync()
    {
        Task[] logBroken = _parts.Log is null ? [] : [_parts.Log.Broken];
        Task[] watched = [_store.Stopped, .. _background, .. logBroken];
        Task first = await Task.WhenAny(watched);
        bool hasBackgroundEndedFirst = !_store.Stopped.IsCompleted && _background.Contains(first);
        if (hasBackgroundEndedFirst && first.Exception is { } broken)
        {
            return broken.GetBaseException();
        }

        // A background task that has ended without a fault is not a cause, so keep waiting for the store.
        return _parts.Log is { } log && first == log.Broken ? await log.Broken : await _store.Stopped;
    }
}
