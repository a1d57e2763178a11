using Strongroom.Aws.Serving;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.HsmCalls;
using Strongroom.Trail;

namespace Strongroom.Kms.BackgroundWork;

/// <summary>Checks whether calls would succeed now. The check of the KMS itself is not logged, because load balancers repeat it every few seconds.</summary>
internal sealed class KmsHealth(RecordStore records, KmsState state, KeyFleet fleet, KeyStoreConnections connections, TrailLog trail)
{
    private const int MaxTries = 3;
    private const int EventBytes = 2048;

    /// <returns>Null if calls succeed; otherwise the cause.</returns>
    public async Task<Trouble?> FindTroubleAsync(CancellationToken cancel)
    {
        try
        {
            await records.ReadNewestAsync().WaitAsync(cancel);
        }
        catch (AwsException unreadable)
        {
            return new Trouble("the KMS can't read its records", unreadable.Message);
        }

        return FindTroubleOfTrail() is { } cause ? new Trouble("the trail can't be written", cause) : await fleet.FindTroubleAsync(cancel);
    }

    /// <summary>Returns the custom key stores whose keys can't be used, and the causes. Stores that somebody has disconnected are not included.</summary>
    public async Task<IReadOnlyList<(KeyStoreRecord Store, string Cause)>> FindStoreTroublesAsync(CancellationToken cancel)
    {
        var running = state.Stores.ToArray().Select(async store => (Store: store, Cause: await FindTroubleAsync(store, cancel)));
        var checks = await Task.WhenAll(running);
        return [.. checks.Where(check => check.Cause is not null).Select(check => (check.Store, check.Cause!))];
    }

    // Returns why the store's keys can't be used. Null if they can, or if the store is disconnected or connecting.
    private async Task<string?> FindTroubleAsync(KeyStoreRecord store, CancellationToken cancel)
    {
        if (store.State != KeyStoreRecord.Connected)
        {
            return store.State == KeyStoreRecord.Failed ? $"it could not be connected: {store.Error}" : null;
        }

        for (var tries = 1; ; tries++) // Repeats only after a proxy's refusal.
        {
            try
            {
                var connected = await connections.GetOrOpenAsync(store.Place, store.Id, cancel);
                await connected.CheckHealthAsync(cancel);
                return connected is ClusterKeyStore cluster ? await FindLostKeyAsync(store, cluster, cancel) : null;
            }
            catch (OperationCanceledException)
            {
                return "it does not answer in time";
            }
            catch (ProxyRefusal) when (tries < MaxTries)
            {
                // A proxy has 250 ms to answer, so one late answer does not count as a failure.
            }
            catch (Exception failed) when (failed is AwsException or KeyStoreFailure or ProxyRefusal)
            {
                // Somebody may have disconnected the store meanwhile.
                return state.Store(store.Place)?.State == KeyStoreRecord.Connected ? failed.Message : null;
            }
        }
    }

    // The cluster's admins can delete a key without asking the KMS. A database would notice that only at its next start.
    private async Task<string?> FindLostKeyAsync(KeyStoreRecord store, ClusterKeyStore cluster, CancellationToken cancel)
    {
        foreach (var key in Databases.NeededKeys.ListKnown(state).Where(key => key.Store == store.Id))
        {
            if (!await cluster.HasKeyAsync(key, cancel))
            {
                return $"a database needs {key.Arn}, but its key was deleted in the cluster. Restore that key: docs/operate/repair.md";
            }
        }

        return null;
    }

    // Tests the trail by reserving room for an event, as a call does. Null if that works.
    private string? FindTroubleOfTrail()
    {
        try
        {
            trail.Reserve(EventBytes).Dispose();
            return Directory.Exists(trail.Folder) ? null : $"the folder {trail.Folder} is gone";
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            return failed.Message;
        }
    }
}
