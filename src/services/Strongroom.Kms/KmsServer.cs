using System.Net;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Records;
using Strongroom.Aws.Serving;
using Strongroom.Client;
using Strongroom.Files;
using Strongroom.Kmip;
using Strongroom.Kms.Access;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.HsmCalls;
using Strongroom.Kms.ImportAndRotation;
using Strongroom.Kms.Kmip;
using Strongroom.Kms.Machines;
using Strongroom.Kms.Maintenance;
using Strongroom.Kms.Trail;
using Strongroom.Store;
using Strongroom.Store.Anchors;
using Strongroom.Store.Sealing;
using Strongroom.Trail;

namespace Strongroom.Kms;

/// <summary>
/// The KMS of a deployment. It opens its records when its HSMs serve, because the HSMs have the key of the records. Then it serves until it is
/// stopped. Calls that arrive earlier wait for a few seconds. If the KMS still does not serve, they get an error after which SDKs retry by themselves.
/// </summary>
/// <param name="setup">Returns what the KMS needs; null as long as the deployment has no KMS.</param>
/// <param name="log">Logs what the KMS does in the background.</param>
/// <param name="time">The wall clock.</param>
public sealed class KmsServer(Func<CancellationToken, Task<KmsSetup?>> setup, ILogger log, TimeProvider time) : IKmipService, IDisposable
{
    /// <summary>Why a server does not serve after admins have withdrawn it, or after they have accepted a store from before its enrolment.</summary>
    public const string NotEnrolled =
        "this KMS server was withdrawn, or is not enrolled in its cluster. If `strongroom kms servers` still lists it, run `strongroom kms rotate-key`. "
        + "Otherwise, run: strongroom kms create";

    /// <summary>Why a server does not serve a copy of its records from another time than its cluster.</summary>
    public const string KeyMissing =
        "its records are encrypted under a metadata key that the HSMs have destroyed, or don't have. Start all HSMs, and put the newest records back. "
        + "If these are lost, restore a backup with its KMS: strongroom restore";

    // HSMs that are just starting serve within a second.
    private static readonly RetryPause FirstPause = new(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(5));
    private static readonly TimeSpan CallsWait = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan BriefWait = TimeSpan.FromSeconds(0.5);
    private static readonly Outage Starting = new("it is just starting", KmsObstacle.Starting);
    private static readonly Outage Reading = new("it is reading its records", KmsObstacle.Starting);

    private readonly SemaphoreSlim _wake = new(0);

    // Replaced when the KMS starts or stops serving. Calls await it.
    private volatile TaskCompletionSource<RunningKms> _serving = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Outage _outage = Starting;

    // The last value of _serving for which a call has waited until its time was over.
    private volatile Task? _awaitedInVain;

    // Replaced before the setup is read.
    private volatile TaskCompletionSource _setupChanged = new();

    // True if the deployment has no KMS, as far as is known.
    private volatile bool _isAbsent;

    // Null unless the KMS serves and keeps the deployment's records.
    private volatile RecordSync? _sync;
    private readonly WatchedLoops _loops = new(log, TimeProvider.System);
    private readonly RecordKeeper? _keeper;

    /// <summary>This machine's copy of the deployment's records, which this server then keeps. Null if they stay in their file.</summary>
    public DeploymentRecords? Records
    {
        get;
        init
        {
            field = value;
            if (value is not null)
            {
                value.Keeper = _keeper = new RecordKeeper(this, value);
            }
        }
    }

    internal RecordSync? Sync => _sync;

    /// <inheritdoc cref="RecordSync.Trouble"/>
    public string? TroubleOfImport => _sync?.Trouble;

    /// <summary>Null while the KMS does not serve.</summary>
    internal Maintenance.UserMaintenance? Users => Running?.Users;

    internal KmsState? State => Running?.Api.State;

    private RunningKms? Running => _serving.Task is { IsCompletedSuccessfully: true, Result: var running } ? running : null;

    internal bool IsAbsent => _isAbsent;

    public RotationProgress Rotation => Running is { Rotation: var rotation } ? rotation.Progress : new();

    internal bool IsStarting => _sync is null && _outage.Obstacle == KmsObstacle.Starting;

    public ServiceModel Model => ServiceModel.Kms;

    public bool LogsItself => true;

    /// <summary>The machine's trail. Null: the KMS has a log of its own in its folder.</summary>
    public Aws.Logging.CallLog? Calls { get; set; }

    /// <summary>The versions of keys, for Vault's clients.</summary>
    public KeyVersions Versions { get; } = new();

    /// <summary>Whether the KMS serves. The text says how many keys it has, or why it does not serve.</summary>
    public (bool IsServing, string Text) Status =>
        Running is { Api: var api, Work: var work }
            ? api.Trouble is { } trouble
                ? (false, trouble)
                : (
                    true,
                    (work.Keys == 1 ? "1 key" : $"{work.Keys} keys")
                        + string.Concat(new[] { api.Advice, _sync?.Advice }.OfType<string>().Select(advice => $"; {advice}"))
                )
            : (false, _outage.Text);

    /// <summary>The code for the text of <see cref="Status"/>.</summary>
    public KmsObstacle Obstacle => Running is null ? _outage.Obstacle : KmsObstacle.Other;

    /// <summary>Says which keys the HSMs can't use. Not for load balancers, because the other keys still work.</summary>
    public string? TroubleOfKeys => Running?.Work.Trouble;

    /// <inheritdoc cref="WatchedLoops.Trouble"/>
    public string? TroubleOfLoops => _loops.Trouble;

    public async Task<Trouble?> FindTroubleAsync(CancellationToken cancel)
    {
        try
        {
            if (Running is { Health: var health })
            {
                return await health.FindTroubleAsync(cancel) ?? (_keeper is null ? null : await _keeper.FindTroubleAsync(cancel));
            }

            return _isAbsent ? Trouble.Absent : new Trouble("the KMS does not serve", _outage.Text);
        }
        catch (OperationCanceledException)
        {
            return new Trouble("the KMS does not answer in time");
        }
        catch (ObjectDisposedException)
        {
            // The KMS has just stopped.
            return new Trouble("the KMS does not serve", _outage.Text);
        }
    }

    /// <summary>The names of the custom key stores whose keys can't be used, and the causes.</summary>
    public async Task<IReadOnlyList<(string Store, string Cause)>> FindStoreTroublesAsync(CancellationToken cancel) =>
        Running is { Health: var health }
            ? [.. (await health.FindStoreTroublesAsync(cancel)).Select(one => ($"{one.Store.Name} ({one.Store.Id})", one.Cause))]
            : [];

    /// <summary>Empty, because <see cref="KeyAccess"/> decides. It combines key policies, grants and the caller's own policies.</summary>
    public IReadOnlyList<string> ResourcesOf(AwsCall call) => [];

    public Task<JsonObject> AnswerAsync(AwsCall call, CancellationToken cancel) =>
        Running is { Api: var api } ? api.AnswerAsync(call, cancel) : WaitAndAnswerAsync(call, cancel);

    /// <summary>The KMIP clients of all accounts. Null while the KMS does not serve.</summary>
    public IReadOnlyList<KmipClient>? KmipClients => Running is { Api: var api } ? [.. api.State.Kmip.Clients] : null;

    public Task RequireServingAsync(CancellationToken cancel) => WaitAsync(cancel);

    public string? RefuseCertificate(string fingerprint) =>
        Running is { Api: var api } ? api.Kmip.Refuse(fingerprint) : $"the KMS does not serve: {_outage.Text}";

    /// <summary>Null if the keys of all KMIP clients can be used. Not for load balancers, because the other clients still work.</summary>
    public Trouble? FindTroubleOfClients(UserCalls? users) => Running?.Databases.FindTroubleOfClients(users);

    /// <summary>Like <see cref="FindTroubleOfClients"/>, for the secrets of Vault's API.</summary>
    public Trouble? FindTroubleOfSecrets(UserCalls? users) => Running?.Databases.FindTroubleOfSecrets(users);

    public async Task<Ttlv> AnswerAsync(KmipRequest request, UserCalls users, CancellationToken cancel)
    {
        await users.FollowAsync(cancel);
        var api = await WaitAsync(cancel);
        return await api.Kmip.AnswerAsync(api, request, users, cancel);
    }

    internal ulong? Sequence => Running is { Api: var api } ? api.Sequence : null;

    internal ulong CountKeysAfter(ulong sequence) => Running is { Api: var api } ? api.State.CountKeysAfter(sequence) : 0;

    public Task LogInvalidAsync(AwsCall call, AwsException refusal) => Running?.Api.LogInvalidAsync(call, refusal) ?? Task.CompletedTask;

    public void Forecast(AwsCall call) =>
        (Running is { Api: var api } ? api : throw KmsErrors.Unavailable($"the KMS does not serve: {_outage.Text}")).Forecast.Check(call);

    /// <summary>Returns the regions in which an account has keys. Empty while the KMS does not serve.</summary>
    public IEnumerable<string> RegionsOf(string account) => Running is { Api: var api } ? api.State.RegionsOf(account) : [];

    /// <summary>Serves until it is told to stop. After a failure of the KMS, it starts the KMS again.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        for (var pause = FirstPause; !stop.IsCancellationRequested; pause = pause.Next)
        {
            try
            {
                _setupChanged = new(TaskCreationOptions.RunContinuationsAsynchronously);
                var found = await setup(stop);
                _isAbsent = found is null;
                if (found is { } known)
                {
                    await ServeAsync(known, stop);
                }
                else
                {
                    _outage = new("the deployment has no KMS; strongroom kms create makes it");
                }
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return;
            }
#pragma warning disable CA1031 // Whatever keeps the KMS from serving, this loop continues, and callers get the cause.
            catch (Exception failed)
#pragma warning restore CA1031
            {
                _outage = failed switch
                {
                    // In the first seconds, the HSMs may still be starting too.
                    HsmUnreachableException when !pause.IsLongest => Starting,
                    HsmRefusedException refusal => new(refusal.Cause),
                    DamagedRecordsException => new($"{failed.Message} Run: strongroom kms set-aside"),
                    KmsObstacleException known => new(known.Message, known.Obstacle),
                    _ => new(failed.Message),
                };
                if (pause.IsLongest)
                {
                    log.CannotServe(_outage.Text, pause.Length.TotalSeconds);
                }
            }

            await ((Task)_wake.WaitAsync(pause.Length, stop)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Checks now whether the KMS can serve, without waiting for the next attempt.</summary>
    public void Wake()
    {
        if (_wake.CurrentCount == 0)
        {
            _wake.Release();
        }
    }

    /// <summary>Reads the setup again, and starts again with it. Calls wait meanwhile.</summary>
    public void Restart()
    {
        _setupChanged.TrySetResult();
        Wake();
    }

    public void Dispose() => _wake.Dispose();

    /// <summary>Does all work now that is due by the clock.</summary>
    public async Task DoDueAsync(CancellationToken cancel) => await (await _serving.Task.WaitAsync(cancel)).Work.DoDueAsync(cancel);

    /// <inheritdoc cref="BackgroundWork.KeyReset"/>
    public async Task<bool> TryResetAsync(CancellationToken cancel) => Running?.Reset is { } reset && await reset.TryAsync(cancel);

    internal async Task<RecordSync> AwaitSyncAsync(CancellationToken cancel)
    {
        await WaitAsync(cancel);
        return _sync ?? throw KmsErrors.Unavailable($"the KMS does not serve: {_outage.Text}");
    }

    private async Task<JsonObject> WaitAndAnswerAsync(AwsCall call, CancellationToken cancel) => await (await WaitAsync(cancel)).AnswerAsync(call, cancel);

    private async Task<KmsApi> WaitAsync(CancellationToken cancel)
    {
        var serving = _serving.Task;
        if (!serving.IsCompleted)
        {
            // If another server may work, only the first calls of an outage wait long.
            Wake();
            var isKnown = _awaitedInVain == serving && Records?.Local.Home == RecordHome.SharedKms && !IsStarting;
            await Task.WhenAny(serving, Task.Delay(isKnown ? BriefWait : CallsWait, cancel));
            _awaitedInVain = serving.IsCompleted || cancel.IsCancellationRequested ? _awaitedInVain : serving;
        }

        return serving.IsCompletedSuccessfully ? (await serving).Api : throw KmsErrors.Unavailable($"the KMS does not serve: {_outage.Text}");
    }

    private async Task ServeAsync(KmsSetup known, CancellationToken stop)
    {
        await using var fleet = new KeyFleet(
            new HsmClient(known.Hsms),
            areOthers: async () => await ListedHsmsAsync(stop) is { } now && !now.SetEquals(known.Hsms.Hsms),
            areGone: async () => await ListedHsmsAsync(stop) is { } now && !now.Overlaps(known.Hsms.Hsms)
        );
        using var own = Calls is null ? new TrailLog(known.Trail, known.TrailPart, time) : null;
        var trail = own ?? Calls!.Open();
        if (await fleet.GetMetadataKeyAsync(stop) is not { } metadataKey)
        {
            _keeper?.Withdraw();
            throw new KmsObstacleException(KmsObstacle.NotEnrolled, NotEnrolled);
        }

        using var keys = new MetadataKeys(fleet, known.Hsms.ClusterId!, metadataKey, stop);

        var provider = new ProviderWatch(Crypto.SelfTests.FipsProvider, new ClusterFips(fleet).RequiresProviderAsync);
        await provider.RequireAsync(stop);
        _outage = Reading;
        await using var records = await OpenRecordsAsync(known, fleet, keys, time, stop);

        var enrolment = new Enrolment(fleet, records.IsShared);
        records.RequirePermission = enrolment.RequireAsync;
        var forks = new ForkWatch(records, known.Machine, known.Machine is not null && await known.Machine.HasForkedHsmAsync(stop));
        var sync = Records is null
            ? null
            : new RecordSync(
                records,
                Records,
                new RightsApproval(fleet, records),
                new Withdrawals(records, Path.Combine(known.Folder, "records")),
                known.Machine,
                time,
                log
            )
            {
                Events = Calls is null ? null : new OwnEvents(trail, time),
            };
        await (sync?.StartAsync(stop) ?? Task.CompletedTask);
        await using var running = new RunningKms(known, fleet, keys, records, Records, trail, time, log);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
        _sync = sync;
        var working = _loops.RunAsync(
            ending.Token,
            [
                .. running.Loops,
                ("checking the enrolment", enrolment.RunAsync),
                ("looking for a fork", forks.RunAsync),
                ("following the setting require-fips-provider", provider.RunAsync),
                .. sync?.Loops ?? [],
            ]
        );
        Versions.Follow(records.State);
        log.Serves(known.Hsms.ClusterId!, records.State.Keys.Count());
        if (LoggedSecrets.Advise(records.State.Stores) is { } advice)
        {
            log.MustAct(advice);
        }

        _keeper?.Enrol();
        _serving.TrySetResult(running);
        try
        {
            if (
                await Task.WhenAny(
                        records.Stopped,
                        fleet.Unknown,
                        enrolment.Withdrawn,
                        running.Rotation.Outdated,
                        forks.Found,
                        provider.Missing,
                        _setupChanged.Task
                    )
                    .WaitAsync(stop) == records.Stopped
            )
            {
                var cause = await records.Stopped;
                throw new StoreException(cause.Message, cause);
            }

            if (enrolment.Withdrawn.IsCompleted)
            {
                _outage = new(NotEnrolled, KmsObstacle.NotEnrolled);
                _keeper?.Withdraw();
                return;
            }

            // The cluster has another TLS key or other HSMs now, the setup has changed, or the records must be checked again. So the KMS starts again.
            _outage = Starting;
        }
        finally
        {
            _outage = stop.IsCancellationRequested ? new("it is stopped") : _outage;
            _sync = null;
            _serving = new TaskCompletionSource<RunningKms>(TaskCreationOptions.RunContinuationsAsynchronously);
            await ending.CancelAsync();
            await working;
        }
    }

    internal static async Task<RecordStore> OpenRecordsAsync(KmsSetup known, KeyFleet fleet, MetadataKeys keys, TimeProvider time, CancellationToken stop)
    {
        var orders = await fleet.FollowRotationAsync(0, stop);
        await keys.FetchAsync(orders.Epoch, stop);
        using var anchorKey = RecordOpening.DeriveAnchorKey((known.FirstInstanceKey ?? known.Hsms.InstanceKey!.Value).Span);
        try
        {
            return await RecordStore.OpenAsync(
                Path.Combine(known.Folder, "records"),
                known.Shared,
                keys.Keys,
                orders.Reached,
                anchorKey,
                known.AnchorCopy,
                time,
                stop,
                known.Machine is null ? [] : await known.Machine.ListHeadsAsync(stop)
            );
        }
        catch (StoreException unread) when (unread.Fatal)
        {
            // These records may need every epoch, whatever this server has reported before.
            await ((Task)fleet.KeepFromAsync(1, stop)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (unread.GetBaseException() is UnknownEpochException)
            {
                throw new KmsObstacleException(KmsObstacle.KeyMissing, KeyMissing, unread);
            }

            throw;
        }
    }

    // The HSMs that the deployment lists now. Null if it has no KMS any more.
    private async Task<HashSet<IPEndPoint>?> ListedHsmsAsync(CancellationToken stop) => (await setup(stop))?.Hsms.Hsms.ToHashSet();

    private sealed record Outage(string Text, KmsObstacle Obstacle = KmsObstacle.Other);
}
