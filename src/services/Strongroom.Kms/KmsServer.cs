using Microsoft.Extensions.Logging;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Records;
using Strongroom.Aws.Serving;
using Strongroom.Kmip;
using Strongroom.Kms.Access;
using Strongroom.Kms.ImportAndRotation;
using Strongroom.Kms.Kmip;
using Strongroom.Kms.Machines;
using Strongroom.Kms.Maintenance;

namespace Strongroom.Kms;

/// <summary>
/// The KMS of a deployment. It opens its records when its HSMs serve, because the HSMs have the key of the records. Then it serves until it is
/// stopped. Calls that arrive earlier wait for a few seconds. If the KMS still does not serve, they get an error after which SDKs retry by themselves.
/// </summary>
public sealed class KmsServer : IKmipService, IDisposable
{
    /// <summary>Why a server does not serve after admins have withdrawn it, or after they have accepted a store from before its enrolment.</summary>
    public const string NotEnrolled =
        "this KMS server was withdrawn, or is not enrolled in its cluster. If `strongroom kms server list` still lists it, run `strongroom kms rotate`. "
        + "Otherwise, run: strongroom kms enable";

    /// <summary>Why a server does not serve a copy of its records from another time than its cluster.</summary>
    public const string KeyMissing =
        "its records are encrypted under a metadata key that the HSMs have destroyed, or don't have. Start all HSMs, and put the newest records back. "
        + "If these are lost, restore a backup with its KMS: strongroom restore";

    private readonly KmsAvailability _availability = new();
    private readonly KmsRunner _runner;

    /// <param name="setup">Returns what the KMS needs; null as long as the deployment has no KMS.</param>
    public KmsServer(Func<CancellationToken, Task<KmsSetup?>> setup, ILogger log, TimeProvider time) =>
        _runner = new KmsRunner(setup, _availability, log, time);

    /// <summary>This machine's copy of the deployment's records, which this server then keeps. Null if they stay in their file.</summary>
    public DeploymentRecords? Records
    {
        get => _availability.Records;
        init
        {
            _availability.Records = value;
            if (value is not null)
            {
                _runner.Keeper = new RecordKeeper(_availability, value);
                value.Keeper = _runner.Keeper;
            }
        }
    }

    /// <inheritdoc cref="EnrolledServers.Trouble"/>
    public string? TroubleOfImport => _availability.Sync?.Servers.Trouble;

    /// <summary>The users, roles, groups and managed policies whose policy changes an acceptance has undone.</summary>
    public IReadOnlyList<string> UndonePolicies => _availability.Sync?.UndonePolicies ?? [];

    /// <summary>Null while the KMS does not serve.</summary>
    internal UserMaintenance? Users => Running?.Users;

    internal KmsState? State => Running?.Api.State;

    private RunningKms? Running => _availability.Running;

    public RotationProgress Rotation => Running?.Rotation.Progress ?? new();

    public ServiceModel Model => ServiceModel.Kms;

    public bool LogsItself => true;

    /// <summary>The machine's trail. Null: the KMS has a log of its own in its folder.</summary>
    public Aws.Logging.CallLog? Calls
    {
        get => _runner.Calls;
        set => _runner.Calls = value;
    }

    /// <summary>The versions of keys, for Vault's clients.</summary>
    public KeyVersions Versions => _runner.Versions;

    /// <summary>Whether the KMS serves. The text says how many keys it has, or why it does not serve.</summary>
    public (bool IsServing, string Text) Status => _availability.ReadStatus();

    /// <summary>The code for the text of <see cref="Status"/>.</summary>
    public KmsObstacle Obstacle => Running is null ? _availability.Outage.Obstacle : KmsObstacle.Other;

    /// <summary>Says which keys the HSMs can't use. Not for load balancers, because the other keys still work.</summary>
    public string? TroubleOfKeys => Running?.Work.Trouble;

    /// <inheritdoc cref="WatchedLoops.Trouble"/>
    public string? TroubleOfLoops => _runner.Loops.Trouble;

    public async Task<Trouble?> FindTroubleAsync(CancellationToken cancel)
    {
        try
        {
            if (Running is { } running)
            {
                var trouble = await running.Health.FindTroubleAsync(cancel);
                return trouble is null && _runner.Keeper is { } keeper ? await keeper.FindTroubleAsync(cancel) : trouble;
            }

            return _availability.IsAbsent ? Trouble.Absent : new Trouble("the KMS does not serve", _availability.Outage.Text);
        }
        catch (OperationCanceledException)
        {
            return new Trouble("the KMS does not answer in time");
        }
        catch (ObjectDisposedException)
        {
            // The KMS has just stopped.
            return new Trouble("the KMS does not serve", _availability.Outage.Text);
        }
    }

    /// <summary>The names of the custom key stores whose keys can't be used, and the causes.</summary>
    public async Task<IReadOnlyList<(string Store, string Cause)>> FindStoreTroublesAsync(CancellationToken cancel)
    {
        var troubles = Running is { } running ? await running.Health.FindStoreTroublesAsync(cancel) : [];
        return [.. troubles.Select(trouble => ($"{trouble.Store.Name} ({trouble.Store.Id})", trouble.Cause))];
    }

    /// <summary>Empty, because <see cref="KeyAccess"/> decides. It combines key policies, grants and the caller's own policies.</summary>
    public IReadOnlyList<string> ResourcesOf(AwsCall call) => [];

    public Task<JsonObject> AnswerAsync(AwsCall call, CancellationToken cancel) =>
        Running is { Api: var api } ? api.AnswerAsync(call, cancel) : WaitAndAnswerAsync(call, cancel);

    /// <summary>The KMIP clients of all accounts. Null while the KMS does not serve.</summary>
    public IReadOnlyList<KmipClient>? KmipClients => Running is { Api: var api } ? [.. api.State.Kmip.Clients] : null;

    public Task RequireServingAsync(CancellationToken cancel) => _availability.WaitAsync(cancel);

    public string? FindCertificateRefusal(string fingerprint) =>
        Running is { Api: var api } ? api.Kmip.FindRefusal(fingerprint) : _availability.Outage.Sentence;

    /// <summary>Returns why a KMIP client can't use its KMS key, or null if all clients can.</summary>
    /// <remarks>Load balancers must not use this check, because the other clients still work.</remarks>
    public Trouble? FindTroubleOfClients(UserCalls? users) => Running?.Databases.FindTroubleOfClients(users);

    /// <summary>Like <see cref="FindTroubleOfClients"/>, for the secrets of Vault's API.</summary>
    public Trouble? FindTroubleOfSecrets(UserCalls? users) => Running?.Databases.FindTroubleOfSecrets(users);

    public async Task<Ttlv> AnswerAsync(KmipRequest request, UserCalls users, CancellationToken cancel)
    {
        await users.FollowAsync(cancel);
        var api = await _availability.WaitAsync(cancel);
        return await api.Kmip.AnswerAsync(api, request, users, cancel);
    }

    internal ulong? Sequence => Running?.Api.Sequence;

    internal ulong CountKeysAfter(ulong sequence) => State?.CountKeysAfter(sequence) ?? 0;

    public Task LogInvalidAsync(AwsCall call, AwsException refusal) => Running?.Api.LogInvalidAsync(call, refusal) ?? Task.CompletedTask;

    public void Forecast(AwsCall call)
    {
        var api = Running?.Api ?? throw KmsErrors.Unavailable(_availability.Outage.Sentence);
        api.Forecast.Check(call);
    }

    /// <summary>Returns the regions in which an account has keys. Empty while the KMS does not serve.</summary>
    public IEnumerable<string> RegionsOf(string account) => State?.RegionsOf(account) ?? [];

    /// <summary>Serves until it is told to stop. After a failure of the KMS, it starts the KMS again.</summary>
    public Task RunAsync(CancellationToken stop) => _runner.RunAsync(stop);

    /// <summary>Checks now whether the KMS can serve, without waiting for the next attempt.</summary>
    public void Wake() => _availability.Wake();

    /// <summary>Reads the setup again, and starts again with it. Calls wait meanwhile.</summary>
    public void Restart() => _runner.Restart();

    public void Dispose() => _availability.Dispose();

    /// <summary>Waits until the KMS serves, then runs all background work that is due.</summary>
    public async Task DoDueAsync(CancellationToken cancel)
    {
        var running = await _availability.Serving.WaitAsync(cancel);
        await running.Work.DoDueAsync(cancel);
    }

    /// <inheritdoc cref="BackgroundWork.KeyReset"/>
    public async Task<bool> TryResetAsync(CancellationToken cancel) => Running?.Reset is { } reset && await reset.TryDeleteAllAsync(cancel);

    private async Task<JsonObject> WaitAndAnswerAsync(AwsCall call, CancellationToken cancel) =>
        await (await _availability.WaitAsync(cancel)).AnswerAsync(call, cancel);
}
