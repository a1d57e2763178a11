using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Strongroom.Files;

namespace Strongroom.Kms.CustomKeyStores;

/// <summary>
/// Connects custom key stores in the background, because this can take seconds, and checks the connected stores. If a server stops
/// while it connects a store, it continues when it starts again. If servers share the records, another server continues instead.
/// </summary>
internal sealed class KeyStoreConnector(RecordStore records, KeyStoreConnections stores, ICustomerClusters clusters, ILogger log) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // If the server that was asked to connect a store has not done it within this time, another server does it.
    private static readonly TimeSpan TakeOverAfter = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);

    // AWS KMS asks proxies every few minutes too. The request also keeps a connection open for the next one. In a cluster, the check
    // shows whether kmsuser has got another password.
    private static readonly TimeSpan HealthCheckInterval = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<KeyName, bool> _requested = new();

    // Failed attempts whose result could not be written yet.
    private readonly ConcurrentDictionary<KeyName, (ClusterStoreSettings? Settings, Exception Failure)> _unwrittenFailures = new();
    private readonly SemaphoreSlim _wake = new(0);

    /// <summary>Connects a store. Its record must already say that it is being connected.</summary>
    public void RequestConnection(KeyName store)
    {
        _unwrittenFailures.TryRemove(store, out _);
        _requested[store] = true;
        _wake.Release();
    }

    public async Task RunAsync(CancellationToken stop)
    {
        Dictionary<KeyName, (Task Work, long DueAt)> connecting = [];
        Dictionary<KeyName, (Task Work, long DueAt)> checking = [];
        await Background.RepeatOrWakeAsync(Interval, TimeProvider.System, _wake, BeginDueWork, stop);
        await Task.WhenAll(connecting.Values.Concat(checking.Values).Select(run => run.Work));

        void BeginDueWork()
        {
            stores.CloseDisconnected();
            StartDueRuns(
                connecting,
                KeyStoreRecord.Connecting,
                takeRequest: store => _requested.TryRemove(store.Place, out _),
                firstDelay: records.IsShared ? TakeOverAfter : TimeSpan.Zero,
                interval: records.IsShared ? TakeOverAfter : RetryAfter,
                (store, isAsked) => ConnectAsync(store, isOwnRequest: isAsked || !records.IsShared, stop)
            );
            StartDueRuns(
                checking,
                KeyStoreRecord.Connected,
                takeRequest: _ => false,
                firstDelay: TimeSpan.Zero,
                HealthCheckInterval,
                (store, _) => CheckAsync(store, stop)
            );
        }
    }

    public void Dispose() => _wake.Dispose();

    // Starts `work` for each store in this state, unless its previous run is unfinished. A run starts at once if
    // takeRequest returns true. Otherwise, the first run is due after firstDelay, and later ones after the interval.
    private void StartDueRuns(
        Dictionary<KeyName, (Task Work, long DueAt)> runs,
        string state,
        Func<KeyStoreRecord, bool> takeRequest,
        TimeSpan firstDelay,
        TimeSpan interval,
        Func<KeyStoreRecord, bool, Task> work
    )
    {
        var now = Environment.TickCount64;
        KeyStoreRecord[] inState = [.. records.State.Stores.Where(store => store.State == state)];
        var inOtherStates = runs.Keys.Except(inState.Select(store => store.Place));
        var obsolete = inOtherStates.Where(place => runs[place].Work.IsCompleted).ToArray();
        foreach (var place in obsolete)
        {
            runs.Remove(place);
        }

        foreach (var store in inState)
        {
            runs.TryAdd(store.Place, (Task.CompletedTask, now + (long)firstDelay.TotalMilliseconds));
            var last = runs[store.Place];
            if (!last.Work.IsCompleted)
            {
                continue;
            }

            var isRequested = takeRequest(store);
            if (isRequested || now >= last.DueAt)
            {
                runs[store.Place] = (work(store, isRequested), now + (long)interval.TotalMilliseconds);
            }
        }
    }

    private async Task ConnectAsync(KeyStoreRecord store, bool isOwnRequest, CancellationToken cancel)
    {
        try
        {
            // Take over another server's request only if this machine knows the store's cluster.
            if (!isOwnRequest && store.Cluster is { } cluster && await clusters.FindAsync(cluster.Id, cancel) is null)
            {
                return;
            }

            await records.RequirePermission(cancel);

            // If the previous attempt's failure could not be stored, store it now instead of connecting again.
            // Another attempt would repeat a wrong password.
            var hasFailedBefore = _unwrittenFailures.TryGetValue(store.Place, out var earlier) && earlier.Settings == store.Cluster;
            var failure = hasFailedBefore ? earlier.Failure : await TryConnectAsync(store, cancel);
            if (failure is not null)
            {
                _unwrittenFailures[store.Place] = (store.Cluster, failure);
                log.StoreFailed(store.Id, failure.Message);
                var code = (failure as KeyStoreFailure)?.Code ?? KeyStoreFailure.Internal;
                await ChangeAsync(store, old => old with { State = KeyStoreRecord.Failed, Error = code }, cancel);
                _unwrittenFailures.TryRemove(store.Place, out _);
            }
        }
        catch (OperationCanceledException)
        {
            // The store will be connected when this server starts again.
        }
        catch (Exception failed)
        {
            // Usually, the records can't be written, or somebody has disconnected the store.
            log.StoreLeft(store.Id, failed.Message);
        }
    }

    // Returns why the store can't be connected; null if it is connected now.
    private async Task<Exception?> TryConnectAsync(KeyStoreRecord store, CancellationToken cancel)
    {
        try
        {
            Task SaveAsync(ClusterStoreSettings next) => ChangeAsync(store, old => old with { Cluster = next }, cancel);
            var cluster = store.Cluster is { } settings ? await KmsUserLogin.TakeOverAsync(clusters, settings, SaveAsync, cancel) : null;
            if (store.Proxy is { } proxy)
            {
                await CheckProxyAsync(proxy, store.Region, cancel);
            }

            await ChangeAsync(store, old => old with { State = KeyStoreRecord.Connected, Cluster = cluster }, cancel);
            return null;
        }
        catch (Exception failure) when (failure is not (AwsException or OperationCanceledException))
        {
            return failure;
        }
    }

    private async Task CheckProxyAsync(ProxySettings settings, string region, CancellationToken cancel)
    {
        using var proxy = stores.CreateProxyClient(settings, region);
        try
        {
            await proxy.CheckHealthAsync(Guid.NewGuid().ToString(), "ConnectCustomKeyStore", cancel);
        }
        catch (ProxyRefusal refusal)
        {
            throw new KeyStoreFailure(refusal.ForClients.Connection, refusal.Message);
        }
    }

    private async Task CheckAsync(KeyStoreRecord store, CancellationToken cancel)
    {
        try
        {
            var connected = await stores.GetOrOpenAsync(store.Place, store.Id, cancel);
            await connected.CheckHealthAsync(cancel);
        }
        catch (Exception failure) when (failure is not (AwsException or OperationCanceledException))
        {
            log.StoreNotHealthy(store.Id, failure.Message);
        }
        catch (Exception ended) when (ended is AwsException or OperationCanceledException)
        {
            // The store was disconnected meanwhile.
        }
    }

    // Changes a store that is being connected. Throws if its state or settings have changed since `original`.
    private Task ChangeAsync(KeyStoreRecord original, Func<KeyStoreRecord, KeyStoreRecord> change, CancellationToken cancel)
    {
        return records.ChangeAsync(Put, cancel);

        void Put(ChangeSet set)
        {
            var current = set.Store(original.Place) ?? throw KeyStoreOperations.NotFound(original.Id);
            var hasSameCluster = current.Cluster?.Id == original.Cluster?.Id && current.Cluster?.Password == original.Cluster?.Password;
            if (current.State != KeyStoreRecord.Connecting || current.Proxy != original.Proxy || !hasSameCluster)
            {
                throw KeyStoreOperations.InvalidState(current, "is connected by somebody else, or no more");
            }

            set.Put(change(current));
        }
    }
}
