using Microsoft.Extensions.Logging;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Mechanisms;
using Strongroom.HsmHost.Backups;
using Strongroom.HsmHost.Clusters;
using Strongroom.HsmHost.Connections;
using Strongroom.HsmHost.Control;
using Strongroom.HsmHost.Membership;
using Strongroom.HsmHost.Metrics;
using Strongroom.HsmHost.Protocol;
using Strongroom.Metrics;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>
/// The state of an HSM and every step between states: sealed → blank → uninitialized → initialized → active. The HSM is unaccepted if the
/// store is not what this HSM remembers. It can fail in any state.
/// Steps are requested over the control socket and run one at a time. A step that is refused throws <see cref="NotNowException"/> or
/// <see cref="IdentityException"/> and changes nothing.
/// </summary>
internal sealed class HsmLifecycle : IAsyncDisposable
{
    private readonly StateDirectory _state;
    private readonly ILoggerFactory _loggers;
    private readonly ILogger _logger;
    private readonly TimeProvider _clock;
    private readonly ListenerCounters _counters = new(new ConnectionLimits());
    private readonly long _started;
    private readonly Disks _disks;
    private readonly MetricsCollector _readings;
    private readonly ClusterBackups _backups;
    private readonly StepRunner _steps;
    private readonly TrustInUse _trust;
    private readonly RunningHsm _running;
    private readonly HeadCounting _counting;
    private MetricsListener? _metrics;

    public HsmLifecycle(StateDirectory state, ILoggerFactory loggers, TimeProvider clock)
    {
        _state = state;
        _trust = new TrustInUse(state);
        _loggers = loggers;
        _logger = loggers.CreateLogger("Strongroom.Life");
        _steps = new StepRunner(_logger, clock, () => _running!.Service is not null, () => _ = _running!.Service?.StopListeningAsync());
        _clock = clock;
        _started = clock.GetTimestamp();
        _backups = new ClusterBackups(state, () => _trust.Current, clock);
        var store = new StoreLocation(state);
        _disks = new Disks(clock, [("state", state.Path), .. store.Folder is { } folder ? [("store", folder)] : Array.Empty<(string, string)>()]);
        _readings = new MetricsCollector(state, _counters, _disks, clock);
        _running = new RunningHsm(state, _steps, CreateServingHsm, clock, loggers, _logger);
        _counting = new HeadCounting(_running, _trust, _steps, _logger);

        var guesses = new SlowedGuesses(clock);
        Zeroizing = new ZeroizingSteps(state, _running, _steps, clock, _logger);
        Unsealing = new UnsealingSteps(state, _running, _trust, _counting, Zeroizing, guesses, _steps, _logger);
        RootOfTrust = new RootOfTrustSteps(state, _running, _trust, _counting, guesses, _steps, _logger);
        Creation = new CreationSteps(state, _running, _steps, clock, _logger);
        Membership = new MembershipSteps(state, _running, _steps, clock, _logger);
        Erasure = new ErasureSteps(state, _running, _steps, _logger);
        Backups = new BackupSteps(state, _running, _backups, guesses, _steps, _logger);
        Acceptance = new AcceptanceSteps(state, _running, guesses, _steps, clock, _logger);
        SharedRecords = new SharedRecordFunctions(_running);
        Trails = new TrailFunctions(_running);
        Forks = new ForkSteps(state, _running, _trust, _steps, clock);
        Restarts = new RestartSteps(state, _running, _trust, _steps);
        Jobs = new JobSteps(state, _running, RootOfTrust, Creation, _steps);
    }

    public UnsealingSteps Unsealing { get; }
    public RootOfTrustSteps RootOfTrust { get; }
    public CreationSteps Creation { get; }
    public MembershipSteps Membership { get; }
    public BackupSteps Backups { get; }
    public AcceptanceSteps Acceptance { get; }
    public ErasureSteps Erasure { get; }
    public ZeroizingSteps Zeroizing { get; }
    public SharedRecordFunctions SharedRecords { get; }

    public TrailFunctions Trails { get; }

    public ForkSteps Forks { get; }

    public RestartSteps Restarts { get; }

    public JobSteps Jobs { get; }

    /// <summary>The root key from before a planned restart. The start uses it up.</summary>
    public HandedKey? Handed { get; init; }

    /// <summary>Completes with the reason when the HSM has failed permanently.</summary>
    public Task<string> Failed => _steps.Failed;

    /// <summary>Tests libcrypto, and then continues as far as possible without a person who enters a passphrase.</summary>
    public Task StartAsync(CancellationToken cancel) =>
        _steps.RunAsync(
            async () =>
            {
                Log.Starting(_logger, _state.Hsm.Hsm, Product.Version, _trust.Name);
                Zeroizing.RefuseIfZeroized();
                if (ClusterOpener.KeepsNoLog)
                {
                    Log.Banner(_logger, "NO AUDIT LOG: use these programs only for measurements, never for real keys");
                }

                if (_state.Hsm.Fips is { } fips)
                {
                    Log.FipsModule(_logger, fips.Describe());
                }

                if (_trust.CurrentOrNull?.Banner is { } banner)
                {
                    Log.Banner(_logger, banner);
                }

                _metrics = new MetricsListener(_state.Hsm.MetricsEndPoint, _counters.OfMetrics, MetricsAsync, _logger);
                Erasure.RefuseIfErased();
                SecretArena.Initialize();
                SelfTests.Run();
                await (Handed is null ? Unsealing.OpenUnattendedAsync(cancel) : Unsealing.OpenHandedAsync(Handed, cancel));
            },
            cancel
        );

    /// <summary>Returns the HSM's health, state and counters. It reads the store first, so that the position is current.</summary>
    public async Task<DescribeHsmReply> DescribeAsync(CancellationToken cancel)
    {
        var state = _running.State;
        var storeTrouble = state is HsmState.Active or HsmState.Initialized ? await _running.Cluster!.Module.FindStoreTroubleAsync(cancel) : null;
        var cause = state switch
        {
            HsmState.Failed => Failed.Result,
            HsmState.Sealed or HsmState.Unaccepted => _running.WaitsFor,
            _ => storeTrouble is null ? "" : StepRunner.Shorten($"it can't read the cluster's store: {storeTrouble}"),
        };
        var position = _running.Cluster?.Module.Position ?? default;
        return new DescribeHsmReply(
            _state.Hsm.Hsm,
            _running.Cluster?.Identity.Cluster.Value ?? "",
            (ulong)state,
            cause,
            _trust.Name,
            _state.Hsm.DataEndPoint.ToString(),
            position.Epoch,
            position.Sequence,
            (ulong)_clock.GetElapsedTime(_started).TotalSeconds,
            [
                .. _readings
                    .Counters(state, _running.Cluster)
                    .Append(new Counter("strongroom_copied_records", _backups.Copied, IsGauge: true))
                    .Append(new Counter("strongroom_backup_unusable_keys", _backups.UnusableKeys, IsGauge: true))
                    .Append(new Counter("strongroom_last_change", _running.Cluster?.Module.Cluster.LastChange ?? 0, IsGauge: true))
                    .Concat(
                        _trust.Name.StartsWith("tpm2", StringComparison.Ordinal)
                            ? [new Counter("strongroom_tpm_unused", _trust.IsRecovered || _trust.Trouble is not null ? 1ul : 0, IsGauge: true)]
                            : []
                    )
                    .Concat(_running.Cluster is { UsesFormerMemberKey: true } ? [new Counter("strongroom_former_root_opens_store", 1, IsGauge: true)] : [])
                    .Concat(_running.Cluster is { Module.KmsServers.IsHolder: false } ? [new Counter("strongroom_kms_keys_missing", 1, IsGauge: true)] : [])
                    .Concat(_running.Cluster is { Module.Audit.Admits: false } ? [new Counter("strongroom_audit_refusing", 1, IsGauge: true)] : [])
                    .Concat(FipsSettings.LoadedMark is { } mark ? [new Counter(Files.FipsMark.Counter, mark, IsGauge: true)] : [])
                    .Concat(
                        Handed is not null && state == HsmState.Sealed && !Unsealing.HasRefusedHandedKey
                            ? [new Counter("strongroom_restarting", 1, IsGauge: true)]
                            : []
                    )
                    .Concat(_running.Service?.Receivers?.Failing ?? [])
                    .Concat(AnchorCounters(_running.Unaccepted))
                    .Concat(FindLostFiles().Select(item => new Counter($"strongroom_file_lost{{file=\"{item}\"}}", 1, IsGauge: true)))
                    .Concat(Files.ReplacedCode.Of(null).Take(4).Select(file => new Counter($"strongroom_code_replaced{{file=\"{file}\"}}", 1, IsGauge: true)))
                    .OrderBy(c => c.Name.StartsWith("strongroom_operation", StringComparison.Ordinal)) // Only these can be too many for the reply.
                    .Take(256)
                    .Select(c => new WireCounter(c.Name, c.Value)),
            ]
        );
    }

    /// <summary>Returns the text of /metrics.</summary>
    public Task<string> MetricsAsync(CancellationToken cancel) =>
        _readings.TextAsync(_running.State, _running.Cluster, _running.Identity, _running.Service?.Receivers, cancel);

    /// <inheritdoc cref="AuditLog.Reserve"/>
    public EventRoom? ReserveEventRoom(int textBytes) =>
        _running.Cluster is { } cluster ? cluster.Module.Audit.Reserve(RoomClaim.Admin, textBytes) : EventRoom.Unneeded;

    public async ValueTask DisposeAsync()
    {
        if (_steps.AreOver)
        {
            return;
        }

        await _steps.DisposeAsync();

        if (_running.Service is { } service)
        {
            await service.StopListeningAsync();
        }

        if (_metrics is { } metrics)
        {
            await metrics.DisposeAsync();
        }

        if (_running.Service is { } forwarding)
        {
            await forwarding.DisposeAsync();
        }

        if (_running.Cluster is { } cluster)
        {
            _ = !Failed.IsCompleted && _counting.CountNewHead();
            await cluster.DisposeAsync();
            Restarts.SendKeyIfPlanned();
        }

        Unsealing.ForgetShares();
        _running.Identity?.Dispose();
        _running.Root?.Dispose();
    }

    private ServingHsm CreateServingHsm(OpenCluster cluster, RootKey root)
    {
        var vouching = new Vouching(_running.Identity!, cluster.Identity, cluster.Module, _clock, _running.Service!.PresentCertificate);
        var lost = new KnownMembers(_state, root).ReadLost();
        var guard = new ForkGuard(_state, cluster.Module, _steps.Fail);
        var recovery = new RecoveryNotice(cluster.Identity.Cluster.Value, cluster.Module, cluster.Anchor, guard);
        var heads = new HeadComparison(
            _state.Hsm.Hsm,
            _running.Identity!,
            cluster.Identity,
            cluster.Module,
            lost,
            cancel => lost.Count > 0 ? recovery.PublishAsync(_state.Hsm.Hsm, _running.Identity!, cancel) : Task.CompletedTask,
            new StoreLocation(_state).Folder is null,
            _clock,
            guard,
            _logger
        );
        return new ServingHsm(
            cluster.Module,
            cluster.Identity.Cluster.Value,
            _state.Hsm.Hsm,
            () => _trust.Name,
            _counters,
            vouching,
            heads,
            recovery,
            _disks,
            () => _clock.GetElapsedTime(_started),
            _steps.Fail,
            Zeroizing.ZeroizeAsAdminAsync
        )
        {
            FipsCertificate = _state.Hsm.Fips?.Certificate,
            PeerProviders = new(cluster.Identity, cluster.Module),
            Redirection = new(() => cluster.Module.HasOtherHsms, PeerLogs.Of(_state.Hsm.Hsm, cluster.Module, cluster.Identity, _clock).MayHaveSpace),
            ShareSet = () => _trust.CurrentOrNull?.Described?.Shares?.Set.Id,
            Tpm = () => _trust.CurrentOrNull?.Described?.Tpm,
        };
    }

    // With these, `store accept` finds the HSM that has seen the most. After a restore or a rollback of the disk, the anchor is not a real position.
    private static Counter[] AnchorCounters(Store.Anchors.Acceptance? asked) =>
        asked is { IsOfBackup: false, IsOfDisk: false, Anchor: var anchor }
            ? [new("strongroom_anchor_epoch", anchor.Epoch, IsGauge: true), new("strongroom_anchor_sequence", anchor.Sequence, IsGauge: true)]
            : [];

    private string[] FindLostFiles() =>
        _running.Cluster is { Anchor.IsLost: true } ? [AnchoredStore.AnchorItem, .. _state.Used.FindLost()] : _state.Used.FindLost();
}
