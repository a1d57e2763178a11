using System.Security.Cryptography;

namespace Strongroom.Kms.CustomKeyStores;

/// <summary>CreateCustomKeyStore and UpdateCustomKeyStore. Both check the cluster or proxy before they store anything.</summary>
internal sealed class KeyStoreSetup(RecordStore records, KmsState kmsState, KeyStoreConnections connections, TimeProvider time)
{
    private const int MaxStores = 10;

    // Two stores that are created at the same moment must not get the same name, cluster or proxy.
    private const string LockName = "stores";
    private static readonly string[] ClusterInputs = ["CloudHsmClusterId", "TrustAnchorCertificate", "KeyStorePassword"];
    private static readonly string[] ProxyInputs = ["XksProxyConnectivity", "XksProxyUriEndpoint", "XksProxyUriPath", "XksProxyAuthenticationCredential"];
    private static readonly string[] VpcInputs = ["XksProxyVpcEndpointServiceName", "XksProxyVpcEndpointServiceOwner"];

    public async Task<JsonObject> CreateAsync(AwsCall call, CancellationToken cancel)
    {
        call.Rights.Require("kms:CreateCustomKeyStore", "*");
        var type = call.Input.OptionalText("CustomKeyStoreType") ?? KeyRecord.InCluster;
        CheckMembers(call, type, type == KeyRecord.InCluster ? ClusterInputs : ProxyInputs);
        var id = $"cks-{RandomNumberGenerator.GetHexString(17, lowercase: true)}";
        var name = call.Input.Text("CustomKeyStoreName");
        var store = new KeyStoreRecord(call.Caller.AccountId, call.Region, id, name, time.GetUtcNow());
        if (type == KeyRecord.InCluster)
        {
            store = store with { Cluster = await ReadClusterAsync(call.Input, cancel) };
        }
        else
        {
            store = store with { Proxy = await CheckProxyAsync(call, ReadProxy(call, old: null), KeyStoreRecord.Disconnected, cancel) };
        }

        var storedId = await records.ChangeUnderLockAsync(LockName, Add, cancel);
        return new JsonObject { ["CustomKeyStoreId"] = storedId };

        string Add(ChangeSet set)
        {
            // A client that got no answer repeats its request. It gets the store that exists already.
            bool HasSameSettings(KeyStoreRecord other) => other == (store with { Id = other.Id, Created = other.Created });
            var existing = set.State.Stores.FirstOrDefault(HasSameSettings);
            if (existing is not null)
            {
                return existing.Id;
            }

            CheckUnique(set.State, store);
            if (set.State.Stores.Count(other => IsInSameAccountAndRegion(other, store)) >= MaxStores)
            {
                throw KmsErrors.LimitExceeded($"An account has at most {MaxStores} custom key stores in a region.");
            }

            set.Put(store);
            return store.Id;
        }
    }

    public async Task<JsonObject> UpdateAsync(AwsCall call, CancellationToken cancel)
    {
        var store = KeyStoreOperations.Require(kmsState, call);
        CheckMembers(call, store.Type, needed: []);
        var changed = store with { Name = call.Input.OptionalText("NewCustomKeyStoreName") ?? store.Name };
        var changesCluster = ClusterInputs.Any(call.Input.ContainsKey);
        var needsDisconnection = changesCluster;
        RequireChangeable(store, needsDisconnection);
        if (store.Cluster is { } cluster && changesCluster)
        {
            var id = call.Input.OptionalText("CloudHsmClusterId") ?? cluster.Id;
            var lineage = (await RequireActiveClusterAsync(id, cancel)).Lineage;
            if (id != cluster.Id && lineage != cluster.Lineage)
            {
                throw new AwsException(
                    "CloudHsmClusterNotRelatedException",
                    $"CloudHSM cluster {id} does not come from the same backup as {cluster.Id}, so it does not have the keys of this key store."
                );
            }

            var password = call.Input.OptionalText("KeyStorePassword") ?? cluster.Password;
            changed = changed with { Cluster = cluster with { Id = id, Lineage = lineage, Password = password } };
        }
        else if (store.Proxy is { } proxy && call.Input.Any(member => member.Key.StartsWith("XksProxy", StringComparison.Ordinal)))
        {
            var newProxy = ReadProxy(call, proxy);
            needsDisconnection =
                newProxy.Endpoint != proxy.Endpoint
                || newProxy.Connectivity != proxy.Connectivity
                || newProxy.VpcService != proxy.VpcService
                || newProxy.VpcOwner != proxy.VpcOwner;
            RequireChangeable(store, needsDisconnection);
            changed = changed with { Proxy = await CheckProxyAsync(call, newProxy, store.State, cancel) };
        }

        await records.ChangeUnderLockAsync(LockName, Put, cancel);
        return [];

        void Put(ChangeSet set)
        {
            var newest = set.Store(store.Place) ?? throw KeyStoreOperations.NotFound(store.Id);
            RequireChangeable(newest, needsDisconnection);

            // Changes that a connection or another update has written meanwhile are kept.
            var merged = newest with
            {
                Name = changed.Name == store.Name ? newest.Name : changed.Name,
                Cluster = changed.Cluster == store.Cluster ? newest.Cluster : changed.Cluster,
                Proxy = changed.Proxy == store.Proxy ? newest.Proxy : changed.Proxy,
            };
            CheckUnique(set.State, merged);
            set.Put(merged);
        }
    }

    private static void CheckMembers(AwsCall call, string type, string[] needed)
    {
        if (needed.FirstOrDefault(member => !call.Input.ContainsKey(member)) is { } missing)
        {
            throw KmsErrors.Invalid($"{missing} is required for a custom key store of type {type}.");
        }

        var forbidden = type == KeyRecord.InCluster ? ProxyInputs.Concat(VpcInputs) : ClusterInputs;
        if (forbidden.FirstOrDefault(call.Input.ContainsKey) is { } misplaced)
        {
            throw KmsErrors.Invalid($"{misplaced} is not for a custom key store of type {type}.");
        }
    }

    // As in AWS, a connected store can get another name, proxy path and proxy credential. A store that has failed or is being connected can't change.
    private static void RequireChangeable(KeyStoreRecord store, bool needsDisconnection)
    {
        var canStayConnected = store.State == KeyStoreRecord.Connected && !needsDisconnection;
        if (store.State != KeyStoreRecord.Disconnected && !canStayConnected)
        {
            throw KeyStoreOperations.InvalidState(store, "must be disconnected before this can be changed");
        }
    }

    private async Task<ClusterStoreSettings> ReadClusterAsync(JsonObject input, CancellationToken cancel)
    {
        var id = input.Text("CloudHsmClusterId");
        var trustAnchor = input.Text("TrustAnchorCertificate");
        var cluster = await RequireActiveClusterAsync(id, cancel);
        if (WithoutSpaces(cluster.TrustAnchor) != WithoutSpaces(trustAnchor))
        {
            throw new AwsException(
                "IncorrectTrustAnchorException",
                $"The trust anchor certificate is not the one that {id} was initialized with, customerCA.crt."
            );
        }

        return new ClusterStoreSettings(id, cluster.Lineage, trustAnchor, input.Text("KeyStorePassword"));
    }

    private async Task<CustomerCluster> RequireActiveClusterAsync(string id, CancellationToken cancel)
    {
        var cluster = await connections.Clusters.FindAsync(id, cancel)
            ?? throw new AwsException("CloudHsmClusterNotFoundException", $"CloudHSM cluster {id} is not found.");
        if (!cluster.IsActive)
        {
            throw new AwsException("CloudHsmClusterNotActiveException", $"CloudHSM cluster {id} is not active: initialize and activate it first.");
        }

        KeyStoreConnections.RequireZones(id, cluster);
        return cluster;
    }

    // Omitted members keep their old values. `old` is null for a new store, which has all required members.
    private static ProxySettings ReadProxy(AwsCall call, ProxySettings? old)
    {
        var input = call.Input;
        var credential = input["XksProxyAuthenticationCredential"]?.AsObject();
        var connectivity = input.OptionalText("XksProxyConnectivity") ?? old!.Connectivity;
        var service = input.OptionalText("XksProxyVpcEndpointServiceName") ?? old?.VpcService;
        var owner = input.OptionalText("XksProxyVpcEndpointServiceOwner") ?? old?.VpcOwner ?? call.Caller.AccountId;
        var isPublic = connectivity == "PUBLIC_ENDPOINT";
        if (!isPublic && service is null)
        {
            throw KmsErrors.Invalid("XksProxyVpcEndpointServiceName is required for the connectivity VPC_ENDPOINT_SERVICE.");
        }

        var hasNewSecret = credential is not null && credential.Text("RawSecretAccessKey") != old?.Secret;
        return new ProxySettings(
            input.OptionalText("XksProxyUriEndpoint") ?? old!.Endpoint,
            input.OptionalText("XksProxyUriPath") ?? old!.Path,
            credential?.Text("AccessKeyId") ?? old!.AccessKeyId,
            credential?.Text("RawSecretAccessKey") ?? old!.Secret,
            connectivity,
            isPublic ? null : service,
            isPublic ? null : owner
        )
        {
            IsUnlogged = hasNewSecret || old!.IsUnlogged, // An earlier release wrote secrets into the trail.
        };
    }

    // Checks the proxy's health and returns the same settings. As in AWS, a proxy behind a VPC endpoint service
    // is not contacted before ConnectCustomKeyStore.
    private async Task<ProxySettings> CheckProxyAsync(AwsCall call, ProxySettings settings, string state, CancellationToken cancel)
    {
        if (settings.VpcService is not null && state != KeyStoreRecord.Connected)
        {
            return settings;
        }

        using var proxy = connections.CreateProxyClient(settings, call.Region);
        try
        {
            await proxy.CheckHealthAsync(call.RequestId, call.Operation, cancel);
            return settings;
        }
        catch (ProxyRefusal refusal)
        {
            throw new AwsException(refusal.ForClients.Setup, refusal.ForClients.Text);
        }
    }

    private static void CheckUnique(KmsState state, KeyStoreRecord store)
    {
        KeyStoreRecord[] others = [.. state.Stores.Where(other => other.Id != store.Id && IsInSameAccountAndRegion(other, store))];
        if (others.Any(other => other.Name == store.Name))
        {
            throw new AwsException("CustomKeyStoreNameInUseException", $"A custom key store with the name {store.Name} already exists.");
        }

        var takenClusters = others.Select(other => other.Cluster).OfType<ClusterStoreSettings>();
        if (store.Cluster is { } cluster && takenClusters.Any(taken => taken.Id == cluster.Id || taken.Lineage == cluster.Lineage))
        {
            throw new AwsException(
                "CloudHsmClusterInUseException",
                $"CloudHSM cluster {cluster.Id}, or one that comes from the same backup, belongs to another custom key store."
            );
        }

        if (store.Proxy is { } proxy)
        {
            CheckUnique(proxy, [.. others.Select(other => other.Proxy).OfType<ProxySettings>()]);
        }
    }

    private static void CheckUnique(ProxySettings proxy, ProxySettings[] others)
    {
        var atSameEndpoint = Array.FindAll(others, other => other.Endpoint == proxy.Endpoint);
        if (Array.Exists(atSameEndpoint, other => other.Path == proxy.Path))
        {
            throw new AwsException("XksProxyUriInUseException", $"{proxy.Endpoint}{proxy.Path} belongs to another custom key store.");
        }

        // Several key stores can share a public endpoint if their paths differ. But only one key store can use a VPC endpoint service and its DNS name.
        if (Array.Exists(atSameEndpoint, other => other.VpcService is not null || proxy.VpcService is not null))
        {
            throw new AwsException(
                "XksProxyUriEndpointInUseException",
                $"{proxy.Endpoint} belongs to another custom key store, and one of them is behind a VPC endpoint service."
            );
        }

        if (proxy.VpcService is not null && Array.Exists(others, other => other.VpcService == proxy.VpcService))
        {
            throw new AwsException("XksProxyVpcEndpointServiceInUseException", $"{proxy.VpcService} belongs to another custom key store.");
        }
    }

    private static bool IsInSameAccountAndRegion(KeyStoreRecord store, KeyStoreRecord other) => store.Region == other.Region && store.Account == other.Account;

    private static string WithoutSpaces(string pem) => string.Concat(pem.Where(letter => !char.IsWhiteSpace(letter)));
}
