using Strongroom.Files;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.KeyLifecycle;
using Strongroom.Hsm.KmsKeys;
using Strongroom.Hsm.Lookup;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Mtls;
using Strongroom.Hsm.Operations;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Requests;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Time;
using Strongroom.Store.Commits;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm;

/// <summary>Creates and connects all parts of the module. <see cref="Module"/> passes each class of requests the parts that it uses.</summary>
internal sealed class ModuleParts : IDisposable
{
    /// <exception cref="InvalidOperationException">The store contains no cluster.</exception>
    public ModuleParts(ModuleOptions options, Committer committer, ClusterKeys keys, ClusterView state, LiveKeys live, AuditLog? log)
    {
        Options = options;
        Committer = committer;
        State = state;
        Log = log;
        Keys = keys;
        Mode = state.Cluster?.Mode ?? throw new InvalidOperationException("The store contains no cluster.");
        Journal = new Journal(log);
        TimeProvider wall = options.Clock;
        var clock = new Clock(wall, options.BootClock);
        Live = live;
        SealedKeys = new SealedKeys(keys);
        Lasting = new LastingKeys(keys, state.Membership);
        Handles = new HandleSource(Lasting);
        Tickets = new Tickets(keys, clock, state.Membership);
        Logins = new Logins(state, clock, live.Forget, options.Notice);
        Sessions = new SessionTable(Logins, live.Forget);
        Creations = new AuditedCreations(Sessions, new KeyEvents(state, Journal));
        Instances = new Instances(options.BootClock, Budget, Sessions.Clear);
        Tokens = new QuorumTokens(options.Cluster, options.Hsm, Logins, options.BootClock);
        Requests = new ApprovalRequests(options.Cluster, state, committer, Journal, clock);
        Gate = new QuorumGate(state, Logins, Tokens, Requests);
        var trusted = new TrustedWrapping(() => state.Settings, state.Objects, SealedKeys);
        var oracles = new OracleGuard(wall, () => state.Settings);
        History = trusted.History;
        Ring = new KeyRing(state.Objects, Logins, Gate, trusted, SealedKeys, live);
        Fips = new FipsGuard(Mode, options.FipsProvider, () => state.Settings);
        Quorum = new QuorumKeeper(state, committer);
        Mtls = new MtlsKeeper(state, committer);
        state.Users.TakesShortPins = Files.DevelopmentCluster.HasId(options.Cluster);
        Accounts = new Accounts(state, committer, Mode, options.Passwords, clock);
        Handover = new KeyHandover(state, committer, Accounts);
        var passwords = new PasswordCheck(state, committer, Mode, options.Passwords, clock, Journal);
        AdminCredentials = new AdminCredentials(passwords, state, Requests, Journal);
        Attempts = new LoginAttempts(Lasting);
        LoginService = new LoginService(Logins, Accounts, passwords, new LoginThrottle(options.BootClock, wall), Attempts, state.Users, Gate, Tickets, clock);
        Keeper = new ObjectKeeper(
            state.Objects,
            state.Recent,
            Handles,
            Ring,
            Logins,
            committer,
            live,
            clock,
            () => state.Settings,
            new TrustApproval(Gate, Ring, state, new RecordNames(state.Users, Lasting))
        );
        Sharing = new KeySharing(Ring, state.Users, committer);
        Maker = new KeyMaker(Ring, Keeper, Sharing, SealedKeys, Logins, oracles, Fips, Mode);
        Finder = new Finder(state.Objects, state.Users, Logins);
        Reader = new AttributeReader(Ring, Journal);
        Statements = new KeyStatements(Ring);
        Search = new KeySearch(Finder, Reader);
        KeyTokenSecrets = new KeyTokenSecrets(state.Kms, keys, options.TokenKeys);
        Passed = options.Passed ?? new PassedTime(path: null, wall, options.BootClock);
        KeyTokenRing = new KeyTokenRing(state, KeyTokenSecrets, Passed);
        TokenEpochs = new TokenEpochs(
            state,
            committer,
            KeyTokenSecrets,
            KeyTokenRing,
            new TokenKeyExchange(options.Cluster, options.Hsm, state, KeyTokenSecrets.Epochs, committer),
            Journal,
            clock,
            Passed,
            options.Notice
        );
        state.Kms.Changed = TokenEpochs.Wake;
        Operations = new KeyOperations(Ring, Logins, oracles, Fips, Counters, Journal, Mode);
    }

    public ModuleOptions Options { get; }

    public Committer Committer { get; }

    public ClusterKeys Keys { get; }

    public ClusterView State { get; }

    public ClusterMode Mode { get; }

    /// <summary>Null in tests without an audit log.</summary>
    public AuditLog? Log { get; }

    public Journal Journal { get; }

    public OperationCounters Counters { get; } = new();

    public Budget Budget { get; } = new();

    public LiveKeys Live { get; }

    public Logins Logins { get; }

    public QuorumTokens Tokens { get; }

    public ApprovalRequests Requests { get; }

    public QuorumGate Gate { get; }

    public KeyRing Ring { get; }

    public KeyHistory History { get; }

    public FipsGuard Fips { get; }

    public QuorumKeeper Quorum { get; }

    public MtlsKeeper Mtls { get; }

    public SessionTable Sessions { get; }

    public AuditedCreations Creations { get; }

    public Instances Instances { get; }

    public Accounts Accounts { get; }

    public KeyHandover Handover { get; }

    public AdminCredentials AdminCredentials { get; }

    public LoginService LoginService { get; }

    public ObjectKeeper Keeper { get; }

    public KeySharing Sharing { get; }

    public KeyMaker Maker { get; }

    public Finder Finder { get; }

    public AttributeReader Reader { get; }

    public KeyStatements Statements { get; }

    public KeySearch Search { get; }

    public KeyOperations Operations { get; }

    /// <summary>Measures elapsed time, for data that is destroyed after some time.</summary>
    public PassedTime Passed { get; }

    public KeyTokenSecrets KeyTokenSecrets { get; }

    public KeyTokenRing KeyTokenRing { get; }

    public TokenEpochs TokenEpochs { get; }

    public SealedKeys SealedKeys { get; }

    public LastingKeys Lasting { get; }

    private LoginAttempts Attempts { get; }

    private HandleSource Handles { get; }

    public Tickets Tickets { get; }

    public void Dispose()
    {
        Live.Dispose();
        TokenEpochs.Dispose();
        KeyTokenRing.Dispose();
        KeyTokenSecrets.Dispose();
        SealedKeys.Dispose();
        Handles.Dispose();
        Tickets.Dispose();
        Attempts.Dispose();
    }
}
