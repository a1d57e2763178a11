using System.Net;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Records;
using Strongroom.Aws.Serving;
using Strongroom.Client;
using Strongroom.Files;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.HsmCalls;
using Strongroom.Kms.ImportAndRotation;
using Strongroom.Kms.Machines;
using Strongroom.Kms.Migrations;
using Strongroom.Kms.Trail;
using Strongroom.Store;
using Strongroom.Store.Anchors;
using Strongroom.Store.Sealing;
using Strongroom.Trail;

namespace Strongroom.Kms;

/// <summary>Starts the KMS of a <see cref="KmsServer"/>. It starts the KMS again after a failure, and after a change of the setup.</summary>
internal sealed class KmsRunner(Func<CancellationToken, Task<KmsSetup?>> setup, KmsAvailability availability, ILogger log, TimeProvider time)
{
    // HSMs that are just starting serve within a second.
    private static readonly RetryPause FirstPause = new(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(5));

    // Replaced before the setup is read.
    private volatile TaskCompletionSource _setupChanged = new();

    // Only RunAsync uses it. An outdated machine keeps this process from starting, but never ends its service.
    private bool _hasServed;

    /// <summary>Null if the deployment's records stay in their file.</summary>
    public RecordKeeper? Keeper { get; set; }

    /// <inheritdoc cref="KmsServer.Calls"/>
    public Aws.Logging.CallLog? Calls { get; set; }

    public KeyVersions Versions { get; } = new();

    public WatchedLoops Loops { get; } = new(log, TimeProvider.System);

    public async Task RunAsync(CancellationToken stop)
    {
        for (var pause = FirstPause; !stop.IsCancellationRequested; pause = pause.Next)
        {
            try
            {
                _setupChanged = new(TaskCreationOptions.RunContinuationsAsynchronously);
                var settings = await setup(stop);
                availability.IsAbsent = settings is null;
                if (settings is not null)
                {
                    await ServeAsync(settings, stop);
                }
                else
                {
                    availability.Outage = new("the deployment has no KMS; strongroom kms enable makes it");
                }
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failed)
            {
                // Whatever keeps the KMS from serving, this loop continues, and callers get the cause.
                availability.Outage = failed switch
                {
                    // In the first seconds, the HSMs may still be starting too.
                    HsmUnreachableException when !pause.IsLongest => KmsOutage.Starting,
                    HsmRefusedException refusal => new(refusal.Cause),
                    DamagedRecordsException => new($"{failed.Message} Run: strongroom kms record set-aside"),
                    KmsObstacleException obstacle => new(obstacle.Message, obstacle.Obstacle),
                    _ => new(failed.Message),
                };
                if (pause.IsLongest)
                {
                    log.CannotServe(availability.Outage.Text, pause.Length.TotalSeconds);
                }
            }

            await availability.PauseAsync(pause.Length, stop);
        }
    }

    public void Restart()
    {
        _setupChanged.TrySetResult();
        availability.Wake();
    }

    public static async Task<RecordStore> OpenRecordsAsync(KmsSetup settings, KeyFleet fleet, MetadataKeys keys, TimeProvider time, CancellationToken stop)
    {
        var rotation = await fleet.FollowRotationAsync(reached: 0, stop);
        await keys.FetchAsync(rotation.Epoch, stop);
        using var anchorKey = RecordOpening.DeriveAnchorKey((settings.FirstInstanceKey ?? settings.Hsms.InstanceKey!.Value).Span);
        try
        {
            var folder = Path.Combine(settings.Folder, "records");
            var opening = new RecordOpening(folder, settings.Shared, keys.Keys, rotation.Reached, anchorKey, settings.AnchorCopy, time)
            {
                Witnessed = settings.Machine is null ? [] : await settings.Machine.ListHeadsAsync(stop),
            };
            return await opening.OpenAsync(stop);
        }
        catch (StoreException unreadable) when (unreadable.Fatal)
        {
            // The HSMs must keep all domain keys, because the unreadable records may need any of them.
            await ((Task)fleet.KeepEpochsFromAsync(epoch: 1, stop)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (unreadable.GetBaseException() is UnknownEpochException)
            {
                throw new KmsObstacleException(KmsObstacle.KeyMissing, KmsServer.KeyMissing, unreadable);
            }

            throw;
        }
    }

    private async Task ServeAsync(KmsSetup settings, CancellationToken stop)
    {
        await using var fleet = new KeyFleet(
            new HsmClient(settings.Hsms),
            areOthers: async () => await ListedHsmsAsync(stop) is { } listed && !listed.SetEquals(settings.Hsms.Hsms),
            areGone: async () => await ListedHsmsAsync(stop) is { } listed && !listed.Overlaps(settings.Hsms.Hsms)
        );
        using var ownTrail = Calls is null ? new TrailLog(settings.Trail, settings.TrailPart, time) : null;
        var trail = ownTrail ?? Calls!.Open();
        if (await fleet.GetMetadataKeyAsync(stop) is not { } metadataKey)
        {
            Keeper?.MarkWithdrawn();
            throw new KmsObstacleException(KmsObstacle.NotEnrolled, KmsServer.NotEnrolled);
        }

        using var keys = new MetadataKeys(fleet, settings.Hsms.ClusterId!, metadataKey, stop);
        var provider = new ProviderWatch(Crypto.SelfTests.FipsProvider, new ClusterFips(fleet).RequiresProviderAsync);
        await provider.RequireAsync(stop);
        availability.Outage = KmsOutage.Reading;
        await using var records = await OpenRecordsAsync(settings, fleet, keys, time, stop);

        var enrolment = new Enrolment(fleet, records.IsShared);
        records.RequirePermission = enrolment.RequireAsync;
        var isHsmForked = settings.Machine is not null && await settings.Machine.HasForkedHsmAsync(stop);
        var forks = new ForkWatch(records, settings.Machine, isHsmForked);
        var sync = availability.Records is { } copy ? await StartSyncAsync(settings, fleet, records, copy, trail, stop) : null;
        await using var running = new RunningKms(settings, fleet, keys, records, availability.Records, trail, time, log);
        using var stopLoops = CancellationTokenSource.CreateLinkedTokenSource(stop);
        availability.Sync = sync;
        var loops = Loops.RunAsync(
            stopLoops.Token,
            [
                .. running.Loops,
                ("checking the enrolment", enrolment.RunAsync),
                ("looking for a fork", forks.RunAsync),
                ("following the setting require-fips-provider", provider.RunAsync),
                .. sync?.Loops ?? [],
            ]
        );
        Versions.UseState(records.State);
        log.Serves(settings.Hsms.ClusterId!, records.State.KeyCount);
        if (LoggedSecrets.Advise(records.State.Stores) is { } advice)
        {
            log.MustAct(advice);
        }

        Keeper?.ClearWithdrawal();
        _hasServed = true;
        availability.BeginServing(running);
        try
        {
            Task[] restartCauses =
            [
                records.Stopped,
                fleet.HsmsChanged,
                enrolment.Withdrawn,
                running.Rotation.Outdated,
                forks.Found,
                provider.Missing,
                _setupChanged.Task,
            ];
            if (await Task.WhenAny(restartCauses).WaitAsync(stop) == records.Stopped)
            {
                var cause = await records.Stopped;
                throw new StoreException(cause.Message, cause);
            }

            if (enrolment.Withdrawn.IsCompleted)
            {
                availability.Outage = new(KmsServer.NotEnrolled, KmsObstacle.NotEnrolled);
                Keeper?.MarkWithdrawn();
                return;
            }

            // The cluster has another TLS key or other HSMs now, the setup has changed, or the records must be checked again. So the KMS starts again.
            availability.Outage = KmsOutage.Starting;
        }
        finally
        {
            availability.Outage = stop.IsCancellationRequested ? new("it is stopped") : availability.Outage;
            availability.EndServing();
            await stopLoops.CancelAsync();
            await loops;
        }
    }

    private async Task<RecordSync> StartSyncAsync(
        KmsSetup settings,
        KeyFleet fleet,
        RecordStore store,
        DeploymentRecords copy,
        TrailLog trail,
        CancellationToken stop
    )
    {
        var machine = settings.Machine;
        var servers = new EnrolledServers(store, copy, machine);
        await servers.RefreshAsync(stop);
        if (!_hasServed)
        {
            await servers.RequireNoneOutdatedAsync(stop);
        }

        await RecordMigrations.RunAsync(RecordMigrations.Steps, store, servers, stop);
        var rights = new RightsGate(store, new RightsApproval(fleet, store), Calls is null ? null : new OwnEvents(trail, time));
        var withdrawals = new Withdrawals(store, Path.Combine(settings.Folder, "records"));
        var reconciler = new CopyReconciler(store, copy, rights, withdrawals, machine, time, log);
        var sync = new RecordSync(store, copy, servers, rights, reconciler, log);
        await sync.StartAsync(stop);
        return sync;
    }

    // The HSMs that the deployment lists now. Null if it has no KMS any more.
    private async Task<HashSet<IPEndPoint>?> ListedHsmsAsync(CancellationToken stop) => (await setup(stop))?.Hsms.Hsms.ToHashSet();
}
