using Microsoft.Extensions.Logging;
using Strongroom.Hsm.Audit;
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
    private readonly ILogger _logger;
    private readonly TimeProvider _clock;
    private readonly ListenerCounters _counters = new(new ConnectionLimits());
    private readonly long _started;
    private readonly Disks _disks;
    private readonly MetricsCollector _metricsCollector;
    private readonly ClusterBackups _backups;
    private readonly StepRunner _steps;
    private readonly TrustInUse _trust;
    private readonly RunningHsm _running;
    private readonly HeadCounting _counting;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _followingReceivers;
    private MetricsListener? _metrics;

    public HsmLifecycle(StateDirectory state, ILoggerFactory loggers, TimeProvider clock)
    {
        _state = state;
        _trust = new TrustInUse(state);
        _logger = loggers.CreateLogger("Strongroom.Life");
        _steps = new StepRunner(
            _logger,
            clock,
            watchesStore: () => _running!.Service is not null,
            stopServing: () => _ = _running!.Service?.StopListeningAsync()
        );
        _clock = clock;
        _started = clock.GetTimestamp();
        _backups = new ClusterBackups(state, () => _trust.Current, clock);
        var store = new StoreLocation(state);
        (string, string)[] disks = store.Folder is { } folder ? [("state", state.Path), ("store", folder)] : [("state", state.Path)];
        _disks = new Disks(clock, disks);
        _metricsCollector = new MetricsCollector(state, _counters, _disks, clock);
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
        var receivers = new ReceiverSteps(state, _running, _steps);
        Jobs = new JobSteps(state, _running, RootOfTrust, Creation, receivers);
        _followingReceivers = receivers.FollowDeletionsAsync(_stop.Token);
    }

    /// <summary>Lists the files that this process still runs, although an update has replaced them.</summary>
    public Func<string[]> FindReplacedCode { get; init; } = () => Files.ReplacedCode.Of(pid: null);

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

    /// <inheritdoc cref="StepRunner.Failed"/>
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

                _metrics = new MetricsListener(_state.Hsm.MetricsEndPoint, _counters.MetricsConnections, RenderMetricsAsync, _logger);
                Erasure.RefuseIfErased();
                SecretArena.Initialize();
                SelfTests.Run();
                await (Handed is null ? Unsealing.OpenUnattendedAsync(cancel) : Unsealing.OpenHandedAsync(Handed, cancel));
            },
            cancel
        );

    /// <summary>Returns the HSM's state for DescribeHsm.</summary>
    public async Task<DescribeHsmReply> DescribeAsync(CancellationToken cancel)
    {
        var report = await ReadReportAsync(cancel);
        return new DescribeHsmReply(
            _state.Hsm.Hsm,
            _running.Cluster?.Identity.Cluster.Value ?? "",
            report.State,
            report.Cause,
            report.RootOfTrust,
            report.Address,
            report.Epoch,
            report.Sequence,
            report.UptimeSeconds,
            [.. CountersOf(report).Select(counter => new WireCounter(counter.Name, counter.Value))]
        );
    }

    public async Task<GetHsmReportReply> ReportAsync(CancellationToken cancel)
    {
        var report = await ReadReportAsync(cancel);
        var countersByName = CountersOf(report).GroupBy(counter => counter.Name);
        var counters = countersByName.ToDictionary(group => group.Key, group => group.Last().Value);
        var complete = report with { Counters = counters, Settings = _state.CompareSettings() };
        return new GetHsmReportReply(HsmReport.Format, complete.Encode());
    }

    public Task<string> RenderMetricsAsync(CancellationToken cancel) =>
        _metricsCollector.RenderAsync(_running.State, _running.Cluster, _running.Identity, _running.Service?.Receivers, cancel);

    /// <inheritdoc cref="AuditLog.Reserve"/>
    public EventRoom? ReserveEventRoom(int textBytes) =>
        _running.Cluster is { } cluster ? cluster.Module.Audit.Reserve(RoomClaim.Admin, textBytes) : EventRoom.Unneeded;

    public async ValueTask DisposeAsync()
    {
        if (_steps.IsStopping)
        {
            return;
        }

        await _stop.CancelAsync();
        await _followingReceivers;
        await _steps.DisposeAsync();
        _stop.Dispose();

        if (_running.Service is { } service)
        {
            await service.StopListeningAsync();
        }

        if (_metrics is { } metrics)
        {
            await metrics.DisposeAsync();
        }

        if (_running.Service is { } stoppedService)
        {
            await stoppedService.DisposeAsync();
        }

        if (_running.Cluster is { } cluster)
        {
            if (!Failed.IsCompleted)
            {
                _counting.AdvanceTpmCounter();
            }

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
        var lostHsms = new KnownMembers(_state, root).ReadLost();
        var guard = new ForkGuard(_state, cluster.Module, _steps.Fail);
        var recovery = new RecoveryNotice(cluster.Identity.Cluster.Value, cluster.Module, cluster.Anchor, guard);
        var heads = new HeadComparison(_state.Hsm.Hsm, _running.Identity!, cluster.Identity, cluster.Module, lostHsms, _clock, guard);
        heads.Start(
            announce: cancel => lostHsms.Count > 0 ? recovery.PublishAsync(_state.Hsm.Hsm, _running.Identity!, cancel) : Task.CompletedTask,
            isShared: new StoreLocation(_state).Folder is null,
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

    // It reads the store first, so that the position is current.
    private async Task<HsmReport> ReadReportAsync(CancellationToken cancel)
    {
        var state = _running.State;
        var storeTrouble = state is HsmState.Active or HsmState.Initialized ? await _running.Cluster!.Module.FindStoreTroubleAsync(cancel) : null;
        var waitsFor = _running.WaitsFor;
        var module = _running.Cluster?.Module;
        var position = module?.Position ?? default;
        var receivers = _running.Service?.Receivers;
        var hasTpm = _trust.Name.StartsWith("tpm2", StringComparison.Ordinal);
        return new HsmReport
        {
            Version = Product.Version,
            State = (ulong)state,
            Cause = state switch
            {
                HsmState.Failed => Failed.Result,
                HsmState.Sealed or HsmState.Unaccepted => waitsFor.Text,
                _ => storeTrouble is null ? "" : ProtocolText.Cut($"it can't read the cluster's store: {storeTrouble}"),
            },
            SealedReason = state == HsmState.Sealed ? waitsFor.Reason : SealedReason.None,
            IsRestarting = Handed is not null && state == HsmState.Sealed && !Unsealing.HasRefusedHandedKey,
            RootOfTrust = _trust.Name,
            Address = _state.Hsm.DataEndPoint.ToString(),
            Epoch = position.Epoch,
            Sequence = position.Sequence,
            UptimeSeconds = (ulong)_clock.GetElapsedTime(_started).TotalSeconds,
            Anchor = _running.Unaccepted is { IsOfBackup: false, IsDiskRollback: false } unaccepted
                ? new AnchorReport(unaccepted.Anchor.Epoch, unaccepted.Anchor.Sequence)
                : null,
            IsTpmUnused = hasTpm ? _trust.IsRecovered || _trust.Trouble is not null : null,
            FormerRootOpensStore = _running.Cluster is { UsesFormerMemberKey: true },
            FipsMark = FipsSettings.LoadedMark,
            CopiedRecords = _backups.Copied,
            UnusableKeys = _backups.UnusableKeys,
            FullDisks = [.. _disks.ListFullDisks()],
            LostFiles = FindLostFiles(),
            ReplacedFiles = [.. FindReplacedCode().Take(4)],
            FailingReceivers = receivers?.NamesOf(receiver => receiver.Failure is not null) ?? [],
            RejectingReceivers = receivers?.NamesOf(receiver => receiver.IsRejecting) ?? [],
            Limits = [.. module?.ReadLimits() ?? [], .. _counters.ReadLimits()],
            TrustAnchors = (module?.Mtls.Anchors ?? []).ToDictionary(
                anchor => $"{anchor.Reference}",
                anchor => CertificateExpiry.Of("client-ca", anchor.Certificates).Min(expiry => expiry.NotAfter)
            ),
            Module = module?.ReadReport() ?? new ModuleReport(),
        };
    }

    private IEnumerable<Counter> CountersOf(HsmReport report) => _metricsCollector.Counters(report, _running.Cluster, _running.Service?.Receivers);

    private string[] FindLostFiles() =>
        _running.Cluster is { Anchor.IsLost: true } ? [AnchoredStore.AnchorItem, .. _state.Used.FindLost()] : _state.Used.FindLost();
}
