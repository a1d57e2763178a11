using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Strongroom.Audit;
using Strongroom.HsmHost.Backups;
using Strongroom.HsmHost.Clusters;
using Strongroom.HsmHost.Protocol;
using Strongroom.Metrics;
using Strongroom.Store.Anchors;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>
/// The parts that an HSM has opened so far: its root key, its hardware identity, its cluster and the cluster's services. Only steps
/// (<see cref="StepRunner"/>) change them, one at a time. Status requests and zeroization also read them outside of steps.
/// <see cref="HsmLifecycle"/> disposes them.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "HsmLifecycle disposes the parts.")]
internal sealed class RunningHsm(
    StateDirectory state,
    StepRunner steps,
    Func<OpenCluster, RootKey, ServingHsm> createServingHsm,
    TimeProvider clock,
    ILoggerFactory loggers,
    ILogger logger
)
{
    private static readonly TimeSpan OpenAgainAfter = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PublishAgainAfter = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan AcceptanceCheckInterval = TimeSpan.FromSeconds(1);

    private volatile bool _isWaiting; // Whether the HSM waits for its store or a disk before it can open the cluster.
    private volatile RootKey? _root;
    private volatile HardwareIdentity? _identity;
    private volatile OpenCluster? _cluster;
    private volatile Acceptance? _unaccepted;
    private volatile ClusterService? _service;

    public ReportedBackups Backups { get; } = new(state, clock);

    public RootKey? Root => _root;
    public HardwareIdentity? Identity => _identity;
    public OpenCluster? Cluster => _cluster;
    public ClusterService? Service => _service;

    /// <summary>The state of the store that admins must accept before the cluster can be opened.</summary>
    public Acceptance? Unaccepted => _unaccepted;

    /// <summary>After a planned restart, the head that the anchor had. No person has unsealed the HSM, so nobody may accept an earlier state.</summary>
    public Store.Heads.HeadId? HandedAnchor { get; set; }

    /// <summary>Why the HSM is sealed or unaccepted.</summary>
    public WaitCause WaitsFor
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = new(SealedReason.Starting, "starts");

    public HsmState State =>
        this switch
        {
            _ when steps.Failed.IsCompleted => HsmState.Failed,
            { _root: null } or { _isWaiting: true } => HsmState.Sealed,
            { _unaccepted: not null } => HsmState.Unaccepted,
            { _cluster: null } => HsmState.Blank,
            { _service.IsListening: false } => HsmState.Uninitialized,
            { _cluster.Module: var module } => module.Cluster.GetInfo().Active ? HsmState.Active : HsmState.Initialized,
        };

    public void LogState() => Log.Reached(logger, state.Hsm.Hsm, State.ToString());

    /// <exception cref="NotNowException">The HSM is sealed or has failed.</exception>
    public HardwareIdentity RequireUnsealed()
    {
        steps.RequireNoFailure();
        var (reason, text) = WaitsFor;
        var subject = reason == SealedReason.Passphrase ? "it " : "";
        return _identity ?? throw new NotNowException($"this HSM is sealed: {subject}{text}");
    }

    /// <exception cref="NotNowException">The HSM is not unsealed, or already has a cluster.</exception>
    public HardwareIdentity RequireNoCluster()
    {
        var identity = RequireUnsealed();
        return _cluster is null && _unaccepted is null
            ? identity
            : throw new NotNowException($"this HSM is a member of {_cluster?.Identity.Cluster.ToString() ?? "a cluster"} already");
    }

    /// <exception cref="NotNowException">The HSM has no initialized cluster.</exception>
    public (HardwareIdentity Identity, OpenCluster Cluster) RequireServing()
    {
        var identity = RequireUnsealed();
        return _cluster is { Identity.IsInitialized: true } cluster
            ? (identity, cluster)
            : throw new NotNowException("this HSM has no initialized cluster, which others could join or leave");
    }

    public async Task RecordAsync(AuditOperation operation, string text)
    {
        if (_cluster is { } cluster)
        {
            await cluster.Module.Audit.RecordAsync(operation, text);
        }
    }

    /// <summary>Writes an audit event. While the cluster is not open, the event is stored until it is.</summary>
    public async Task RecordWhenOpenAsync(AuditOperation operation, string text)
    {
        var events = new PendingEvents(state, _root!);
        events.Add(operation, [text]);
        if (_cluster is { } cluster)
        {
            await events.LogAsync(cluster.Module);
        }
    }

    /// <summary>Opens the identity and the cluster, if any. Can be repeated after a store or disk problem.</summary>
    public async Task OpenAsync(RootKey root, CancellationToken cancel)
    {
        var identity = HardwareIdentity.Open(state, root);
        _identity = identity;
        try
        {
            if (ClusterIdentity.Exists(state) || HandedAnchor is not null)
            {
                await OpenClusterAsync(root, cancel);
            }
        }
        catch when (_cluster is null)
        {
            _identity = null;
            identity.Dispose();
            throw;
        }

        _root = root;
    }

    /// <summary>Opens the cluster. Waits for admins if the store needs their acceptance. Other damage throws.</summary>
    public async Task OpenClusterAsync(RootKey root, CancellationToken cancel)
    {
        var watch = Stopwatch.StartNew();
        OpenCluster cluster;
        try
        {
            cluster = await new ClusterOpener(state, root, _identity!, clock, logger) { HandedAnchor = HandedAnchor }.OpenAsync(Backups, cancel);
        }
        catch (UnacceptedStoreException e) when (e.Acceptable is { } acceptable && HandedAnchor is null)
        {
            WaitForAcceptance(acceptable, e.Message, root);
            return;
        }

        if (HandedAnchor is not null && !cluster.Module.Cluster.AllowsUnsealedRestart)
        {
            await cluster.DisposeAsync();
            throw new StateException("admins have turned restart-unsealed off during the HSM's restart");
        }

        _unaccepted = null;
        var position = cluster.Module.Position;
        Log.Opened(logger, cluster.Identity.Cluster.Value, position.Epoch, position.Sequence, watch.ElapsedMilliseconds);
        SetCluster(cluster);
        await new PendingEvents(state, root).LogAsync(cluster.Module);
        _ = await PublishMemberKeyAsync(); // After a failure, this retries in the background.
        if (cluster.Identity.IsInitialized)
        {
            StartServing(cluster, root);
        }
    }

    /// <summary>Calls <see cref="OpenCluster.PublishMemberKeyAsync"/>, and repeats that in the background until it succeeds.</summary>
    public async Task<string?> PublishMemberKeyAsync()
    {
        if (_cluster is null)
        {
            return "admins have not accepted the store";
        }

        var obstacle = await _cluster.PublishMemberKeyAsync();
        if (obstacle is not null)
        {
            _ = steps.RunLaterAsync(PublishAgainAfter, PublishMemberKeyAsync, CancellationToken.None);
        }

        return obstacle;
    }

    public void SetCluster(OpenCluster cluster)
    {
        _service = new ClusterService(cluster, state, loggers, logger, steps.Fail);
        _cluster = cluster;
    }

    /// <param name="root">A parameter, because <see cref="Root"/> is still null during the HSM's start.</param>
    public void StartServing(OpenCluster cluster, RootKey root) => _service!.Listen(createServingHsm(cluster, root), state.Hsm.DataEndPoint, clock);

    /// <summary>Retries an action until the store and the disk are available. Use it if there is no way back.</summary>
    /// <remarks>A starting or unreachable etcd recovers by itself. A full disk needs somebody to free space.</remarks>
    public async Task RetryUntilPossibleAsync(Func<Task> open, CancellationToken cancel)
    {
        while (true)
        {
            try
            {
                await ProbeStoreAsync(cancel);
                await open();
                _isWaiting = false;
                return;
            }
            catch (Exception temporary) when (PassingFault.IsTemporary(temporary))
            {
                var cause = PassingFault.Describe(temporary);
                if (!_isWaiting || cause != WaitsFor.Text)
                {
                    Log.Waits(logger, cause);
                }

                WaitsFor = new(SealedReason.Opening, cause);
                _isWaiting = true;

                await Task.Delay(OpenAgainAfter, clock, cancel);
            }
        }
    }

    /// <summary>Reads the store once, if there is a cluster. The first read after a store's start is slower.</summary>
    public async Task ProbeStoreAsync(CancellationToken cancel)
    {
        if (ClusterIdentity.Exists(state))
        {
            _ = await new StoreLocation(state).ExistsAsync(cancel);
        }
    }

    // Marks the store as unaccepted, and watches it for an acceptance on another HSM. Logs each new cause once.
    public void WaitForAcceptance(Acceptance acceptable, string cause, RootKey root)
    {
        if (_unaccepted?.Anchor != acceptable.Anchor || _unaccepted.Damaged != acceptable.Damaged)
        {
            Log.Unaccepted(logger, cause);
        }

        WaitsFor = new(SealedReason.Opening, ProtocolText.Cut(cause));
        _unaccepted = acceptable;
        _ = FollowAcceptanceAsync(acceptable, root);
    }

    /// <summary>Opens the cluster if admins have accepted the store on another HSM.</summary>
    public async Task<bool> OpenIfAcceptedAsync(RootKey root, CancellationToken cancel)
    {
        if (!await new StoreAcceptance(state, root).HasNewEpochAsync(cancel))
        {
            return false;
        }

        await OpenClusterAsync(root, cancel);
        LogState();
        return true;
    }

    // Opens the cluster if admins have accepted the store on another HSM.
    // After a fork between machines, it tries even without an acceptance. That attempt tells newly started members
    // about the fork, and updates what the admins must accept.
    private async Task CheckStoreAgainAsync(Acceptance unaccepted, RootKey root)
    {
        var isIntactSharedStore = unaccepted is { Damaged: "", IsDiskRollback: false } && new StoreLocation(state).Folder is null;
        var isFork = isIntactSharedStore && new ForkFiles(state.Path).Missing is not [];
        if (!await OpenIfAcceptedAsync(root, CancellationToken.None) && isFork)
        {
            await OpenClusterAsync(root, CancellationToken.None);
        }
    }

    // Polls the store while it is unaccepted. Admins accept it on any one HSM, and the others then see a new epoch.
    private async Task FollowAcceptanceAsync(Acceptance unaccepted, RootKey root)
    {
        while (ReferenceEquals(_unaccepted, unaccepted) && !steps.IsStopping && !steps.Failed.IsCompleted)
        {
            await Task.Delay(AcceptanceCheckInterval, clock);
            try
            {
                await steps.RunAsync(
                    () => ReferenceEquals(_unaccepted, unaccepted) && !steps.IsStopping ? CheckStoreAgainAsync(unaccepted, root) : Task.CompletedTask,
                    CancellationToken.None
                );
            }
            catch (NotNowException)
            {
                // This HSM has failed and has logged the reason, or the store does not answer at the moment.
            }
        }
    }
}
