namespace Strongroom.Kms.CustomKeyStores;

/// <summary>New keys of custom key stores: checks whether a store can have them, and creates them.</summary>
internal sealed class KeyStoreKeyCreation(RecordStore records, KmsState kmsState, KeyChange changes, KeyStoreConnections connections, TimeProvider time)
{
    /// <summary>The maximum time to create a key. No client waits longer. An unfinished key is deleted afterwards.</summary>
    public static readonly TimeSpan MaxCreationTime = TimeSpan.FromHours(1);

    /// <summary>Returns the key as it will be stored. If the request names a store, the key belongs to it.</summary>
    /// <exception cref="AwsException">The store can't have such a key, or is not ready.</exception>
    public KeyRecord CheckAndAssignStore(AwsCall call, KeyRecord key)
    {
        var storeId = call.Input.OptionalText("CustomKeyStoreId");
        var externalKey = call.Input.OptionalText("XksKeyId");
        if (key.Origin is KeyRecord.FromKms or KeyRecord.Imported)
        {
            return storeId is null && externalKey is null
                ? key
                : throw KmsErrors.Invalid(
                    $"A key of origin {key.Origin} can't be in a custom key store: its origin is {KeyRecord.InCluster} or {KeyRecord.BehindProxy}."
                );
        }

        var requiredId = storeId ?? throw KmsErrors.Invalid($"CustomKeyStoreId is required for keys of origin {key.Origin}.");
        var store = KeyStoreOperations.RequireInAccount(kmsState, call, requiredId);
        if (store.Type != key.Origin)
        {
            throw KmsErrors.Invalid($"Custom key store {store.Id} has keys of origin {store.Type}, not {key.Origin}.");
        }

        if (key.Spec != KeyKinds.Symmetric || key.IsMultiRegion)
        {
            throw KmsErrors.Unsupported("Custom key stores support only single-Region symmetric encryption keys.");
        }

        KeyStoreOperations.RequireConnected(store);
        if ((store.Proxy is null) != (externalKey is null)) // A proxy needs an external key, and a cluster has none.
        {
            var rule = externalKey is null ? "is required" : "is not";
            throw KmsErrors.Invalid($"XksKeyId {rule} for keys of origin {key.Origin}.");
        }

        key = key with { Store = store.Id, ExternalKey = externalKey };
        CheckUnique(kmsState, key);
        return key;
    }

    /// <summary>Creates a key that <see cref="CheckAndAssignStore"/> has accepted.</summary>
    public async Task<KeyRecord> MakeAsync(AwsCall call, KeyRecord key, CancellationToken cancel)
    {
        var store = await connections.OpenForNewKeyAsync(key, cancel);
        if (key.Origin == KeyRecord.InCluster)
        {
            return await MakeInClusterAsync(call, store, key, cancel);
        }

        var material = await store.PrepareKeyAsync(call.RequestId, call.Caller.PrincipalArn, key, cancel);
        return await AddAsync(key with { Materials = [material] }, cancel);
    }

    // The record is written first, with a deletion date that is removed once the key exists in the customer's cluster.
    // So after an interruption, the background work deletes both, and no unknown key stays in the cluster.
    private async Task<KeyRecord> MakeInClusterAsync(AwsCall call, IKeyStore store, KeyRecord key, CancellationToken cancel)
    {
        key = await AddAsync(
            key with
            {
                Materials = [ClusterKeyStore.NewMaterial(key)],
                DeletionWait = 0,
                Deletion = time.GetUtcNow() + MaxCreationTime,
            },
            cancel
        );
        try
        {
            await store.PrepareKeyAsync(call.RequestId, call.Caller.PrincipalArn, key, cancel);
        }
        catch (AwsException refusal) when (refusal.Code != KmsErrors.UnavailableCode)
        {
            // The cluster has refused, so the key will never exist. Let the background work delete the record now.
            await changes.ChangeAsync(key.Name, KeyNeed.None, unmade => unmade with { Deletion = time.GetUtcNow() }, cancel);
            throw;
        }

        return await changes.ChangeAsync(key.Name, KeyNeed.None, made => made with { DeletionWait = null, Deletion = null }, cancel);
    }

    // Deleting the key store takes the same lock, so it can't miss a key that is being added.
    private Task<KeyRecord> AddAsync(KeyRecord key, CancellationToken cancel) =>
        records.ChangeUnderLockAsync(KeyStoreRecord.PathOf(key.StorePlace), set => Add(set, key), cancel);

    private static KeyRecord Add(ChangeSet set, KeyRecord key)
    {
        if (set.Store(key.StorePlace) is null)
        {
            throw KeyStoreOperations.NotFound(key.Store!);
        }

        CheckUnique(set.State, key);
        set.Put(key);
        return key;
    }

    private static void CheckUnique(KmsState state, KeyRecord key)
    {
        if (key.ExternalKey is not null && state.Keys.Any(known => known.Record.Store == key.Store && known.Record.ExternalKey == key.ExternalKey))
        {
            throw new AwsException("XksKeyAlreadyInUseException", $"The external key {key.ExternalKey} belongs to another KMS key of {key.Store}.");
        }
    }
}
