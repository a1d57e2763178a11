using System.Collections.Concurrent;
using Strongroom.Kms.HsmCalls;

namespace Strongroom.Kms.CustomKeyStores;

/// <summary>
/// This server's connections to custom key stores. Each connection is opened when it is first needed, with the settings in the
/// store's record. If the settings change, the connection is replaced. So all servers that share the records use the same stores, and
/// a new password or credential that was set on one server applies to all.
/// </summary>
internal sealed class KeyStoreConnections(RecordStore records, KeyFleet fleet, ICustomerClusters clusters, ProxyNetwork network) : IAsyncDisposable
{
    // A new key must immediately survive the loss of an HSM.
    private const int ZonesForNewKeys = 2;

    // The time that calls have to finish if they began before a store was disconnected or changed.
    private static readonly TimeSpan MaxCallDuration = TimeSpan.FromSeconds(1);
    private readonly ConcurrentDictionary<KeyName, Connection> _connections = new();
    private readonly ConcurrentDictionary<Task, bool> _closing = new();

    // Never disposed, because calls may still use it. It has no handle and no timer.
    private readonly CancellationTokenSource _disposing = new();

    private sealed record Connection(KeyStoreRecord Record, Lazy<Task<IKeyStore>> Store)
    {
        public bool IsGoodFor(KeyStoreRecord record) => IsSameSetup(Record, record) && !IsBroken;

        private bool IsBroken => Store.IsValueCreated && Store.Value.IsCompleted && (!Store.Value.IsCompletedSuccessfully || Store.Value.Result.IsLost);
    }

    public ICustomerClusters Clusters => clusters;

    /// <exception cref="AwsException">The store is not connected, or can't be reached.</exception>
    public Task<IKeyStore> GetOrOpenAsync(KeyRecord key, CancellationToken cancel) => GetOrOpenAsync(key.StorePlace, key.Arn, cancel);

    /// <param name="subject">The key or store that the error names if the store is not connected.</param>
    public async Task<IKeyStore> GetOrOpenAsync(KeyName store, string subject, CancellationToken cancel)
    {
        while (true)
        {
            if (records.State.Store(store) is not { State: KeyStoreRecord.Connected } record)
            {
                throw KmsErrors.KeyInState(subject, "unavailable");
            }

            var connection = _connections.GetOrAdd(store, _ => new Connection(record, new Lazy<Task<IKeyStore>>(() => OpenAsync(record))));
            if (connection.IsGoodFor(record))
            {
                return await connection.Store.Value.WaitAsync(cancel);
            }

            Close(store, connection); // It is broken, or has old settings. The next round opens a new one.
        }
    }

    /// <summary>Creating or changing a store, or creating a key, needs HSMs in two zones. Other calls don't.</summary>
    /// <exception cref="AwsException">The cluster has HSMs in fewer than two zones.</exception>
    public static void RequireZones(string id, CustomerCluster? cluster)
    {
        if (cluster is null || cluster.Zones.Distinct().Count() < ZonesForNewKeys)
        {
            throw new AwsException(
                "CloudHsmClusterInvalidConfigurationException",
                $"CloudHSM cluster {id} must have {ZonesForNewKeys} active HSMs in different Availability Zones."
            );
        }
    }

    /// <exception cref="AwsException">The store is not ready for new keys.</exception>
    public async Task<IKeyStore> OpenForNewKeyAsync(KeyRecord key, CancellationToken cancel)
    {
        var place = key.StorePlace;
        if (records.State.Store(place)?.Cluster is { } cluster)
        {
            RequireZones(cluster.Id, await FindClusterAsync(cluster.Id, cancel));
        }

        return await GetOrOpenAsync(place, place.Id, cancel);
    }

    /// <summary>The settings need not be stored yet. The caller disposes the client.</summary>
    public XksProxy CreateProxyClient(ProxySettings settings, string region) => new(settings, region, network);

    /// <summary>Closes the connections to stores that are no longer connected, even if another server has disconnected them.</summary>
    public void CloseDisconnected()
    {
        foreach (var (store, connection) in _connections)
        {
            if (records.State.Store(store)?.State != KeyStoreRecord.Connected)
            {
                Close(store, connection);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _disposing.CancelAsync();
        foreach (var (store, connection) in _connections)
        {
            Close(store, connection);
        }

        await Task.WhenAll(_closing.Keys).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static bool IsSameSetup(KeyStoreRecord store, KeyStoreRecord other) =>
        ReferenceEquals(store, other) || (store.Cluster == other.Cluster && store.Proxy == other.Proxy);

    private void Close(KeyName store, Connection connection)
    {
        // Another thread may be opening this connection right now, so it must be closed even if it is not open yet.
        if (_connections.TryRemove(KeyValuePair.Create(store, connection)))
        {
            var closing = DisposeLaterAsync(connection.Store.Value);
            _closing[closing] = true;
            _ = closing.ContinueWith(done => _closing.TryRemove(done, out _), TaskScheduler.Default);
        }
    }

    private async Task DisposeLaterAsync(Task<IKeyStore> opening)
    {
        await Task.Delay(MaxCallDuration, _disposing.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ((Task)opening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (opening.IsCompletedSuccessfully)
        {
            await (await opening).DisposeAsync();
        }
    }

    private async Task<CustomerCluster?> FindClusterAsync(string cluster, CancellationToken cancel)
    {
        try
        {
            return await clusters.FindAsync(cluster, cancel);
        }
        catch (Exception failed) when (failed is not OperationCanceledException)
        {
            // The cluster's HSMs may just be starting or stopping.
            throw KmsErrors.Unavailable(failed.Message);
        }
    }

    private async Task<IKeyStore> OpenAsync(KeyStoreRecord record)
    {
        if (record.Proxy is { } proxy)
        {
            return new ProxyKeyStore(CreateProxyClient(proxy, record.Region), fleet);
        }

        var settings = record.Cluster!;
        if (settings.IsRefused == true)
        {
            throw ClusterKeyStore.LoginRefused("the cluster has refused its password");
        }

        var cluster = await FindClusterAsync(settings.Id, _disposing.Token)
            ?? throw KmsErrors.InvalidState(
                $"{record.Id} can't be used: CloudHSM cluster {settings.Id} is not found. Restore it from a backup, disconnect the key store, give it the id of the new cluster, and connect it again."
            );
        return cluster.Hsms is { } hsms
            ? new ClusterKeyStore(KmsUserLogin.CreateStandingLogin(hsms, settings.Password), IsOutdatedAsync, NoteRefusalAsync)
            : throw KmsErrors.Unavailable($"no HSM of {settings.Id} serves");

        async Task<bool> IsOutdatedAsync()
        {
            await records.ReadNewestAsync();
            return records.State.Store(record.Place)?.Cluster is not { } current || (current with { IsRefused = null }) != settings;
        }

        // Ignores a failed write. The connection doesn't resend the password, and its next refusal writes again.
        async Task NoteRefusalAsync() => await records.ChangeAsync(MarkRefused, _disposing.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        void MarkRefused(ChangeSet set)
        {
            if (set.Store(record.Place) is { State: KeyStoreRecord.Connected } current && IsSameSetup(record, current))
            {
                set.Put(current with { Cluster = settings with { IsRefused = true } });
            }
        }
    }
}
