using Strongroom.Files;
using Strongroom.Kms.Deletion;

namespace Strongroom.Kms.CustomKeyStores;

/// <summary>DescribeCustomKeyStores, ConnectCustomKeyStore, DisconnectCustomKeyStore and DeleteCustomKeyStore.</summary>
internal sealed class KeyStoreOperations(
    RecordStore records,
    KmsState kmsState,
    KeyStoreConnections connections,
    KeyStoreConnector connector,
    PassedTime passed
)
{
    public Task<JsonObject> DescribeAsync(AwsCall call, CancellationToken cancel)
    {
        call.Rights.Require("kms:DescribeCustomKeyStores", "*");
        var id = call.Input.OptionalText("CustomKeyStoreId");
        var name = call.Input.OptionalText("CustomKeyStoreName");
        if (id is not null && name is not null)
        {
            throw KmsErrors.Invalid("You can specify either CustomKeyStoreId or CustomKeyStoreName, but not both.");
        }

        var stores = kmsState
            .Stores.Where(store => store.Region == call.Region && store.Account == call.Caller.AccountId)
            .Where(store => (id is null || store.Id == id) && (name is null || store.Name == name))
            .OrderBy(store => store.Id, StringComparer.Ordinal)
            .ToArray();
        if (stores is [] && (id ?? name) is { } wanted)
        {
            throw NotFound(wanted);
        }

        return Task.FromResult(Paging.CreatePage(call, "CustomKeyStores", defaultLimit: 1000, stores, store => store.Id, DescribeStore));
    }

    public async Task<JsonObject> ConnectAsync(AwsCall call, CancellationToken cancel)
    {
        var store = Require(kmsState, call);

        // A store that is connected or being connected remains so.
        if (await ChangeAsync(store, BeginConnecting, cancel))
        {
            connector.RequestConnection(store.Place);
        }

        return [];

        static KeyStoreRecord BeginConnecting(KeyStoreRecord old) =>
            old.State switch
            {
                KeyStoreRecord.Disconnected => old with { State = KeyStoreRecord.Connecting, Error = null },
                KeyStoreRecord.Failed => throw InvalidState(old, "must be disconnected before it can be connected"),
                _ => old,
            };
    }

    public async Task<JsonObject> DisconnectAsync(AwsCall call, CancellationToken cancel)
    {
        await ChangeAsync(Require(kmsState, call), Disconnect, cancel);
        connections.CloseDisconnected();
        return [];

        static KeyStoreRecord Disconnect(KeyStoreRecord old) =>
            old.State == KeyStoreRecord.Disconnected
                ? throw InvalidState(old, "is disconnected already")
                : old with
                {
                    State = KeyStoreRecord.Disconnected,
                    Error = null,
                };
    }

    public async Task<JsonObject> DeleteAsync(AwsCall call, CancellationToken cancel)
    {
        var store = Require(kmsState, call);
        await records.ChangeUnderLockAsync(store.Path, Delete, cancel);
        return [];

        void Delete(ChangeSet set)
        {
            var old = set.Store(store.Place) ?? throw NotFound(store.Id);
            if (old.State is not (KeyStoreRecord.Disconnected or KeyStoreRecord.Failed))
            {
                throw InvalidState(old, "must be disconnected before it can be deleted");
            }

            // Ignore keys whose waiting period is over. Their deletion may be waiting for this store to reconnect.
            var keys = set.State.Keys.Select(key => key.Record);
            if (keys.Any(key => key.Store == old.Id && key.Region == old.Region && !KeyDeletion.IsWaitOver(key, passed)))
            {
                throw new AwsException(
                    "CustomKeyStoreHasCMKsException",
                    $"Custom key store {old.Id} has KMS keys. Schedule their deletion, and wait until they are deleted."
                );
            }

            set.Delete(old.Path);
        }
    }

    /// <summary>Returns the store that a request names, if the caller has permission for the operation.</summary>
    public static KeyStoreRecord Require(KmsState state, AwsCall call)
    {
        call.Rights.Require($"kms:{call.Operation}", "*");
        return RequireInAccount(state, call, call.Input.Text("CustomKeyStoreId"));
    }

    /// <exception cref="AwsException">The caller's account has no such store.</exception>
    public static KeyStoreRecord RequireInAccount(KmsState state, AwsCall call, string id) =>
        state.Store(new KeyName(call.Region, id)) is { } store && store.Account == call.Caller.AccountId ? store : throw NotFound(id);

    public static void RequireConnected(KeyStoreRecord store)
    {
        if (store.State != KeyStoreRecord.Connected)
        {
            throw InvalidState(store, "must be connected");
        }
    }

    public static AwsException NotFound(string store) => new("CustomKeyStoreNotFoundException", $"Custom key store {store} is not found.");

    public static AwsException InvalidState(KeyStoreRecord store, string reason) =>
        new("CustomKeyStoreInvalidStateException", $"Custom key store {store.Id} {reason}: it is {store.State}.");

    // Returns false if there was nothing to change.
    private Task<bool> ChangeAsync(KeyStoreRecord store, Func<KeyStoreRecord, KeyStoreRecord> change, CancellationToken cancel)
    {
        return records.ChangeAsync(PutIfChanged, cancel);

        bool PutIfChanged(ChangeSet set)
        {
            var old = set.Store(store.Place) ?? throw NotFound(store.Id);
            var changed = change(old);
            if (changed == old)
            {
                return false;
            }

            set.Put(changed);
            return true;
        }
    }

    private static JsonObject DescribeStore(KeyStoreRecord store) =>
        Members.Compact(
            new JsonObject
            {
                ["CustomKeyStoreId"] = store.Id,
                ["CustomKeyStoreName"] = store.Name,
                ["CloudHsmClusterId"] = store.Cluster?.Id,
                ["TrustAnchorCertificate"] = store.Cluster?.TrustAnchor,
                ["ConnectionState"] = store.State,
                ["ConnectionErrorCode"] = store.Error,
                ["CreationDate"] = Members.Seconds(store.Created),
                ["CustomKeyStoreType"] = store.Type,
                ["XksProxyConfiguration"] = store.Proxy is null ? null : Members.Compact(DescribeProxy(store.Proxy)),
            }
        );

    private static JsonObject DescribeProxy(ProxySettings proxy) =>
        new()
        {
            ["Connectivity"] = proxy.Connectivity,
            ["AccessKeyId"] = proxy.AccessKeyId,
            ["UriEndpoint"] = proxy.Endpoint,
            ["UriPath"] = proxy.Path,
            ["VpcEndpointServiceName"] = proxy.VpcService,
            ["VpcEndpointServiceOwner"] = proxy.VpcOwner,
        };
}
