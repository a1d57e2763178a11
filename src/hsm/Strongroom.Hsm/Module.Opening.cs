using System.Text;
using Strongroom.Audit;
using Strongroom.Files;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.KmsKeys;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Migrations;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.SharedRecords;
using Strongroom.Hsm.Time;
using Strongroom.Hsm.Users;
using Strongroom.Store;
using Strongroom.Store.Commits;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm;

// Opens the module: for a new cluster, for an existing cluster, or for a store that admins must accept first.
public sealed partial class Module
{
    /// <summary>Opens the store. The store passes its records to the consumer.</summary>
    public delegate Task<SealedStore> OpenStore(IRecordConsumer consumer, CancellationToken cancel);

    /// <summary>Generates the key of the epoch that starts because admins have accepted the store. Returns null if none starts.</summary>
    /// <param name="members">The cluster's HSMs according to the store.</param>
    /// <returns>The key, encrypted for the members. Also the cluster's HSMs from now on.</returns>
    public delegate (EpochKey Key, IReadOnlyList<Member> Members)? BeginEpoch(IReadOnlyList<Member> members);

    /// <summary>Creates a cluster in a store that has only its first head. See also <see cref="OpenAsync"/>.</summary>
    /// <param name="mode">The cluster's mode, which can't be changed later.</param>
    /// <exception cref="InvalidOperationException">The store already contains a cluster.</exception>
    public static async Task<CreatedCluster> CreateAsync(
        ModuleOptions options,
        ClusterMode mode,
        OpenStore openStore,
        ClusterKeys keys,
        CancellationToken cancel
    )
    {
        var live = new LiveKeys(options.LiveKeys);
        var clock = new Clock(options.Clock, options.BootClock);
        var state = new ClusterView(clock) { Membership = { OnEpochKey = options.TakeEpochKey } };
        SealedStore store = await openStore(new RecordFollower(state, live, clock, options.FetchEpochKeys), cancel);
        var (changes, code) = await CreatedCluster.CreateRecordsAsync(mode, options, cancel);
        CommitResult<bool> created = await store.Committer.CommitAsync(
            _ => state.Cluster is null ? Proposal.Write(true, changes) : Proposal.Refuse(false),
            cancel
        );
        if (created is not { Status: ChangeStatus.Committed, Value: true })
        {
            throw new InvalidOperationException("The store already contains a cluster, or did not confirm that the new one was created.");
        }

        Module module = await ServeAsync(options, store, keys, state, live);
        await module.Audit.RecordAsync(AuditOperation.CreateCluster, detail: null);
        return new CreatedCluster(module, code);
    }

    /// <summary>Opens the module for an existing cluster.</summary>
    /// <param name="openStore">Opens the cluster's store. The caller must dispose the store after the module.</param>
    /// <param name="keys">The cluster's keys. The caller still owns them.</param>
    /// <param name="begin">Called before the first write. If it returns an epoch, that epoch is begun.</param>
    /// <exception cref="StoreException">The store is damaged, was rolled back, or can't be migrated now.</exception>
    public static async Task<Module> OpenAsync(ModuleOptions options, OpenStore openStore, ClusterKeys keys, CancellationToken cancel, BeginEpoch? begin = null)
    {
        var live = new LiveKeys(options.LiveKeys);
        var clock = new Clock(options.Clock, options.BootClock);
        var state = new ClusterView(clock) { Membership = { OnEpochKey = options.TakeEpochKey } };
        SealedStore store = await openStore(new RecordFollower(state, live, clock, options.FetchEpochKeys), cancel);
        var migrations = new StoreMigrations(state, store.Committer, keys, options.TokenKeys);
        await migrations.RequireNoOldHsmAsync(options.Hsm, options.RunsOldProgram, cancel);
        if (begin?.Invoke([.. state.Membership.Members.Values]) is { } epoch)
        {
            // Admins have accepted a store that may be an older copy. So discard what may be outdated: the KMS
            // servers' reports, approval requests and jobs.
            string[] deleted = [.. store.Damaged, .. AcceptedKmsRecords.ListReportPaths(state.Kms)];
            await EpochStart.CommitAsync(store.Committer, state.Membership, epoch.Key, epoch.Members, deleted, cancel);
            await AcceptedRequests.EndAsync(store.Committer, state, cancel);
            await JobRules.CancelAllAsync(store.Committer, state, cancel);
            await AcceptedKmsRecords.RestartPeriodsAsync(store.Committer, state, options.Clock.GetUtcNow(), cancel);
        }

        await migrations.RunAsync(options.Notice, cancel); // The first commit to an accepted store must be the one that begins the epoch.
        return await ServeAsync(options, store, keys, state, live);
    }

    /// <summary>
    /// Checks whether enough admins approve a statement, before a module uses the store. This needs as many admins as a
    /// change of the quorum values. Each admin gives the password and, if one is registered, the second factor.
    /// </summary>
    /// <remarks>Nothing is written, so wrong passwords are not counted. The caller must limit the number of attempts.</remarks>
    /// <param name="openStore">See <see cref="OpenAsync"/>. The store is closed before this method returns.</param>
    /// <param name="statement">The statement in one line. A second factor signs its SHA-256.</param>
    /// <param name="lacksFipsProvider">If true, a cluster that requires a FIPS provider is refused.</param>
    public static async Task<Outcome> ProveAdminsAsync(
        OpenStore openStore,
        IReadOnlyList<AdminCredential> credentials,
        string statement,
        TimeProvider clock,
        CancellationToken cancel,
        bool lacksFipsProvider = false
    )
    {
        using var live = new LiveKeys(capacity: 1);
        var clocks = new Clock(clock, BootClock.System);
        var state = new ClusterView(clocks);
        await using SealedStore store = await openStore(new RecordFollower(state, live, clocks), cancel);
        if (lacksFipsProvider && state.Settings.RequireFipsProvider)
        {
            return Refusals.FipsProviderRequired;
        }

        byte[] statementHash = SignerKey.HashToSign(Encoding.UTF8.GetBytes(statement));
        var admins = new HashSet<string>(StringComparer.Ordinal);
        foreach ((int index, AdminCredential credential) in credentials.Index())
        {
            if (state.Users.FindByRawName(Role.Admin, credential.Name) is not { Locked: false } admin)
            {
                return AdminRefusals.WrongAdmin(index);
            }

            SecondFactor factor = credential.Signature.IsEmpty ? SecondFactor.NotShown : SecondFactor.Of(statementHash, credential.Signature);
            if (factor.RefuseMethod(admin) is { } refusal)
            {
                return refusal == Refusals.MfaNeeded ? AdminRefusals.SecondFactorMissing(admin.Name, statement) : refusal;
            }

            if (!await PasswordHash.VerifyAsync(credential.Password, admin.PasswordHash, cancel) || !factor.IsValidFor(admin))
            {
                return AdminRefusals.WrongAdmin(index);
            }

            admins.Add(admin.Name);
        }

        return admins.Count >= state.Quorum.Quorum ? Outcome.Ok : AdminRefusals.TooFewToAccept(state.Quorum.Quorum);
    }

    /// <summary>Reads the cluster's mode from a store that no module uses.</summary>
    /// <exception cref="StoreException">The store has no cluster that these keys open.</exception>
    public static async Task<ClusterMode> PeekModeAsync(IStore store, ClusterKeys keys, CancellationToken cancel) =>
        await SealedStore.PeekAsync(store, keys, CreationRecord.Path, cancel) is [{ Content: { } content }]
            ? CreationRecord.Read(content).Mode
            : throw new StoreException("the store has no cluster that this HSM's keys open");

    private static async Task<Module> ServeAsync(ModuleOptions options, SealedStore store, ClusterKeys keys, ClusterView state, LiveKeys live)
    {
        state.IsOpen = true;
        AuditLog? log = null;
        if (options.Audit is { } audit)
        {
            AuditOptions withRetention = audit.Options.AtLeast(new ApprovedRetention(state));
            var headKeeper = new ClusterHeadKeeper(state, store.Committer, options.Hsm);
            log = await AuditLog.OpenAsync(withRetention with { ServesKms = () => !state.Kms.Servers.IsEmpty }, audit.Signer, headKeeper);
        }

        return new Module(new ModuleParts(options, store.Committer, keys, state, live, log), store);
    }
}
