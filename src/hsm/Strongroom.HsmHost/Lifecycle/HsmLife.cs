using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Strongroom.Crypto;
using Strongroom.HsmHost.Backups;
using Strongroom.HsmHost.Identity;
using Strongroom.HsmHost.Membership;
using Strongroom.HsmHost.Metrics;
using Strongroom.HsmHost.Protocol;
using Strongroom.HsmHost.State;
using Strongroom.HsmHost.Trust;
using Strongroom.Metrics;
using Strongroom.Store.Anchors;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Lifecycle;

/// <summary>
/// The state of an HSM and every step between states: sealed → blank → uninitialized → initialized → active. The HSM is unaccepted if the
/// store is not what this HSM remembers. It can fail in any state.
/// Steps are requested over the control socket and run one at a time. A step that is refused throws <see cref="NotNowException"/> or
/// <see cref="BirthException"/> and changes nothing.
/// </summary>
internal sealed partial class HsmLife : IAsyncDisposable
{
    private readonly StateDirectory _state;
    private readonly StateException? _trustDamage; // Why there is no root of trust. The start reports it.
    private readonly FailedUnseals _failedUnseals;
    private readonly ILoggerFactory _loggers;
    private readonly ILogger _logger;
    private readonly TimeProvider _clock;
    private readonly SlowedGuesses _guesses;
    private readonly ListenerCounters _counters = new();
    private readonly long _started;
    private readonly StoreLocation _store;
    private readonly Disks _disks;
    private readonly MetricsCollector _readings;
    private readonly ClusterBackups _backups;
    private readonly LifeSteps _steps;

    // Only steps change these fields, one at a time. Describe also reads them outside of steps, and returns their current values.
    private volatile string _waitsFor = "starts";
    private volatile bool _isWaiting; // Whether the HSM waits for its store or a disk before it can open the cluster.
    private volatile RootOfTrust? _trust;
    private volatile RootKey? _root;
    private volatile HardwareIdentity? _identity;
    private volatile OpenCluster? _cluster;
    private volatile Acceptance? _unaccepted;
    private volatile ClusterService? _service;
    private MetricsListener? _metrics;

    public HsmLife(StateDirectory state, ILoggerFactory loggers, TimeProvider clock)
    {
        _state = state;
        try
        {
            _trust = RootOfTrust.Of(state.Hsm.RootOfTrust, state.Path, state.Hsm.Hsm);
        }
        catch (StateException damaged)
        {
            _trustDamage = damaged;
        }

        _failedUnseals = new FailedUnseals(state);
        _loggers = loggers;
        _logger = loggers.CreateLogger("Strongroom.Life");
        _steps = new LifeSteps(_logger, () => _service is not null, () => _ = _service?.StopListeningAsync());
        _clock = clock;
        _guesses = new SlowedGuesses(clock);
        _started = clock.GetTimestamp();
        _backups = new ClusterBackups(state, () => Trust, clock);
        _store = new StoreLocation(state);
        _disks = new Disks(clock, [("state", state.Path), .. _store.Folder is { } folder ? [("store", folder)] : Array.Empty<(string, string)>()]);
        _readings = new MetricsCollector(state, _counters, _disks, clock);
    }

    /// <summary>Completes with the reason when the HSM has failed permanently.</summary>
    public Task<string> Failed => _steps.Failed;

    private HsmState State =>
        this switch
        {
            { Failed.IsCompleted: true } => HsmState.Failed,
            { _root: null } or { _isWaiting: true } => HsmState.Sealed,
            { _unaccepted: not null } => HsmState.Unaccepted,
            { _cluster: null } => HsmState.Blank,
            { _service.IsListening: false } => HsmState.Uninitialized,
            { _cluster.Module: var module } => module.Cluster.GetInfo().Active ? HsmState.Active : HsmState.Initialized,
        };

    /// <summary>Tests libcrypto, and then continues as far as possible without a person who enters a passphrase.</summary>
    public Task StartAsync(CancellationToken cancel) =>
        StepAsync(
            async () =>
            {
                Log.Starting(_logger, _state.Hsm.Hsm, Product.Version, TrustName);
                RefuseIfZeroized();
                if (OpenCluster.KeepsNoLog)
                {
                    Log.Banner(_logger, "NO AUDIT LOG: use these programs only for measurements, never for real keys");
                }

                if (_state.Hsm.Fips is { } fips)
                {
                    Log.FipsModule(_logger, fips.Describe());
                }

                if (_trust?.Banner is { } banner)
                {
                    Log.Banner(_logger, banner);
                }

                _metrics = await MetricsListener.StartAsync(_state.Hsm.MetricsEndPoint, MetricsAsync, _loggers);
                if (_state.Has(ErasingItem))
                {
                    FinishErasure();
                }

                if (_state.Has(ReceiptItem))
                {
                    throw new StateException(WasErased);
                }

                SecretArena.Initialize();
                SelfTests.Run();
                await OpenUnattendedAsync(cancel);
            },
            cancel
        );

    /// <summary>Returns the HSM's health, state and counters. It reads the store first, so that the position is current.</summary>
    public async Task<DescribeHsmReply> DescribeAsync(CancellationToken cancel)
    {
        var state = State;
        var storeTrouble = state is HsmState.Active or HsmState.Initialized ? await _cluster!.Module.FindStoreTroubleAsync(cancel) : null;
        var cause = state switch
        {
            HsmState.Failed => Failed.Result,
            HsmState.Sealed or HsmState.Unaccepted => _waitsFor,
            _ => storeTrouble is null ? "" : LifeSteps.Shorten($"it can't read the cluster's store: {storeTrouble}"),
        };
        var position = _cluster?.Module.Position ?? default;
        return new DescribeHsmReply(
            _state.Hsm.Hsm,
            _cluster?.Identity.Cluster.Value ?? "",
            (ulong)state,
            cause,
            TrustName,
            _state.Hsm.DataEndPoint.ToString(),
            position.Epoch,
            position.Sequence,
            (ulong)_clock.GetElapsedTime(_started).TotalSeconds,
            [
                .. _readings
                    .Counters(state, _cluster)
                    .Append(new Counter("strongroom_copied_records", _backups.Copied, IsGauge: true))
                    .Concat(
                        TrustName.StartsWith("tpm2", StringComparison.Ordinal)
                            ? [new Counter("strongroom_tpm_unused", _isRecovered || _tpmTrouble is not null ? 1ul : 0, IsGauge: true)]
                            : []
                    )
                    .Take(256)
                    .Select(c => new WireCounter(c.Name, c.Value)),
            ]
        );
    }

    /// <summary>Returns the text of /metrics.</summary>
    public Task<string> MetricsAsync(CancellationToken cancel) => _readings.TextAsync(State, _cluster, _identity, _service?.Receivers, cancel);

    public async ValueTask DisposeAsync()
    {
        if (_steps.AreOver)
        {
            return;
        }

        await _steps.DisposeAsync();

        if (_service is { } service)
        {
            await service.StopListeningAsync();
        }

        if (_metrics is { } metrics)
        {
            await metrics.DisposeAsync();
        }

        if (_service is { } forwarding)
        {
            await forwarding.DisposeAsync();
        }

        if (_cluster is { } cluster)
        {
            _ = !Failed.IsCompleted && CountNewHead();
            await cluster.DisposeAsync();
        }

        ForgetShares();
        _identity?.Dispose();
        _root?.Dispose();
    }

    private HardwareIdentity Unsealed()
    {
        _steps.RequireNoFailure();
        return _identity ?? throw new NotNowException($"this HSM is sealed: {(_waitsFor == WaitsForPassphrase ? "it " : "")}{_waitsFor}");
    }

    // Can be repeated after a problem with the store or a disk.
    private async Task OpenAsync(RootKey root, CancellationToken cancel)
    {
        var identity = HardwareIdentity.Open(_state, root);
        _identity = identity;
        try
        {
            if (ClusterIdentity.Exists(_state))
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
        Trust.RemoveEarlierFiles();
        BeginCounting();
    }

    // If the store is consistent but is not what this HSM remembers, an admin must decide about it. Any other damage makes this HSM fail.
    private async Task OpenClusterAsync(RootKey root, CancellationToken cancel)
    {
        var watch = Stopwatch.StartNew();
        OpenCluster cluster;
        try
        {
            cluster = await OpenCluster.OpenAsync(_state, root, _identity!, _clock, NoticeAudit, cancel);
        }
        catch (UnacceptedStoreException e) when (e.Acceptable is { } acceptable)
        {
            WaitForAcceptance(acceptable, e.Message, root);
            return;
        }

        _unaccepted = null;
        var position = cluster.Module.Position;
        Log.Opened(_logger, cluster.Identity.Cluster.Value, position.Epoch, position.Sequence, watch.ElapsedMilliseconds);
        Keep(cluster);
        await new PendingEvents(_state, root).LogAsync(cluster.Module);
        if (cluster.Identity.IsInitialized)
        {
            await ServeAsync(cluster);
        }
    }

    private void NoticeAudit(string text) => Log.Audit(_logger, text);

    private void Keep(OpenCluster cluster)
    {
        _service = new ClusterService(cluster, _state, _loggers, _logger, _steps.Fail);
        _cluster = cluster;
    }

    private async Task ServeAsync(OpenCluster cluster)
    {
        var service = _service!;
        var vouching = new Vouching(_identity!, cluster.Identity, cluster.Module, _clock, service.PresentCertificate);
        var heads = new HeadComparison(_state.Hsm.Hsm, _identity!, cluster.Identity, cluster.Module, _clock, _steps.Fail, _logger);
        var hsm = new ServingHsm(
            cluster.Module,
            cluster.Identity.Cluster.Value,
            _state.Hsm.Hsm,
            () => TrustName,
            _counters,
            vouching,
            heads,
            _disks,
            () => _clock.GetElapsedTime(_started),
            _steps.Fail,
            ZeroizeAsAdminAsync
        )
        {
            FipsCertificate = _state.Hsm.Fips?.Certificate,
            Tpm = () => _trust?.Described?.Tpm,
        };
        await service.ListenAsync(hsm, _state.Hsm.DataEndPoint, _clock);
    }

    private Task<bool> StepAsync(Func<Task> step, CancellationToken cancel) =>
        _steps.RunAsync(
            async () =>
            {
                await step();
                return true;
            },
            cancel
        );

    private Task<T> StepAsync<T>(Func<Task<T>> step, CancellationToken cancel) => _steps.RunAsync(step, cancel);
}
