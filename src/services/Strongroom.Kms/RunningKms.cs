using Microsoft.Extensions.Logging;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Aws.Serving;
using Strongroom.Files;
using Strongroom.Kms.Access;
using Strongroom.Kms.Attestation;
using Strongroom.Kms.BackgroundWork;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.Databases;
using Strongroom.Kms.Deletion;
using Strongroom.Kms.HsmCalls;
using Strongroom.Kms.ImportAndRotation;
using Strongroom.Kms.Kmip;
using Strongroom.Kms.Maintenance;
using Strongroom.Kms.Throttling;
using Strongroom.Kms.Trail;
using Strongroom.Trail;

namespace Strongroom.Kms;

/// <summary>Connects the parts of a KMS whose records are open. The caller keeps owning the arguments.</summary>
internal sealed class RunningKms : IAsyncDisposable
{
    private static readonly TimeSpan ShareEvery = TimeSpan.FromSeconds(1);

    private readonly KeyStoreConnections _connections;
    private readonly KeyStoreConnector _connector;
    private readonly SetAsideRecords _setAside;

    public RunningKms(
        KmsSetup setup,
        KeyFleet fleet,
        MetadataKeys keys,
        RecordStore records,
        DeploymentRecords? deployment,
        TrailLog trail,
        TimeProvider time,
        ILogger log
    )
    {
        Rotation = new MetadataKeyRotation(setup, fleet, keys, records, log);
        _connections = new KeyStoreConnections(records, fleet, setup.Clusters, setup.Proxies);
        _connector = new KeyStoreConnector(records, _connections, setup.Clusters, log);
        _setAside = new SetAsideRecords(setup.Folder, deployment);
        var state = records.State;
        var uses = new LastUses(time);
        var events = new OwnEvents(trail, time);
        var passedTime = new PassedTime(Path.Combine(setup.Folder, "time.json"), time, setup.BootClock);
        var access = new KeyAccess(state, uses, time) { IsForTests = setup.IsDevelopment || setup.TakesSeeds is not null };
        var scopesOfObjects = new ScopeFile(setup.Folder, state.Kmip);
        var missing = new MissingObjects(state, _setAside, scopesOfObjects);
        var changes = new KeyChange(records, access, new NeededKeys(missing));
        var rotating = new Rotating(changes, fleet, events, time);
        var check = new KeyCheck(setup.Folder);
        var deletions = new ScheduledDeletions(state, changes, fleet, passedTime, time);
        var renewal = new KeyTokenRenewal(records, state, fleet, Rotation, check, _setAside, passedTime, time, log);

        var encryption = new ObjectEncryption(access, fleet, new SymmetricEncryption(fleet, _connections), uses);
        var writes = new ObjectWrites(records, missing, passedTime);
        var rights = new Machines.RightsApproval(fleet, records);
        var kmip = new KmipOperations(state.Kmip, encryption, writes, missing, new KmipFips(new ClusterFips(fleet)));
        var objects = new ObjectManagement(state.Kmip, kmip, writes, rights, time);
        var scopes = new ScopeManagement(records, access, encryption, writes, missing, rights);
        var restores = new RestoreOperations(records, fleet, encryption, time);
        Work = new KmsWork(records, state, changes, rotating, _connections, uses, deletions, renewal, check, events, passedTime, time, log);
        Reset = setup.IsDevelopment ? new KeyReset(records, uses) : null;
        Health = new KmsHealth(records, state, fleet, _connections, trail);
        Databases = new DatabaseHealth(state, access, missing);
        Users = new UserMaintenance(records, access);
        Api = new KmsApi(
            KmsOperations.Create(records, access, changes, rotating, fleet, _connections, _connector, uses, objects, scopes, restores, passedTime, time, setup),
            records,
            time,
            new CallQuotas(setup.Quotas, time),
            new Recipients(setup.AttestationAuthorities, time),
            trail
        )
        {
            Forecast = new KmsForecast(state, access),
            Kmip = new KmipApi(records, kmip, missing, time),
        };
        Loops =
        [
            ("scheduled work", Work.RunAsync),
            ("checking keys on request", Work.PollCheckRequestsAsync),
            ("rotating the metadata key", Rotation.RunAsync),
            ("connecting key stores", _connector.RunAsync),
            ("noting the scopes of KMIP objects", stop => scopesOfObjects.RunAsync(() => missing.Ids, log, stop)),
            ("sharing the list of records that were set aside", stop => Background.RepeatAsync(ShareEvery, TimeProvider.System, ShareSetAsideAsync, stop)),
        ];
    }

    public KmsApi Api { get; }

    public KmsWork Work { get; }

    /// <summary>Null except in development mode.</summary>
    public KeyReset? Reset { get; }

    public KmsHealth Health { get; }

    public DatabaseHealth Databases { get; }

    public UserMaintenance Users { get; }

    public MetadataKeyRotation Rotation { get; }

    /// <summary>The background work, for <see cref="WatchedLoops"/>.</summary>
    public (string Name, Func<CancellationToken, Task> Run)[] Loops { get; }

    public async ValueTask DisposeAsync()
    {
        _connector.Dispose();
        await _connections.DisposeAsync();
        Rotation.Dispose();
    }

    private async Task ShareSetAsideAsync(CancellationToken cancel)
    {
        try
        {
            await Task.Run(_setAside.CommitPending, CancellationToken.None);
        }
        catch (IdentityException)
        {
            // The KMS can't commit now, and its status says why. The file keeps the entries.
        }
    }
}
