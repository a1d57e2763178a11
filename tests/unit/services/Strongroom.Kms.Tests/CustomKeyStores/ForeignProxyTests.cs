using System.Net;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.Records;

namespace Strongroom.Kms.Tests.CustomKeyStores;

/// <summary>External key stores behind a third-party proxy, in an account of their own.</summary>
public sealed class ForeignProxyTests(KmsWorld world) : IAsyncLifetime
{
    private const string FirstCredential = "AKIAFIRSTFIRSTFIRST2",
        SecondCredential = "AKIASECONDSECONDSEC2";
    private const string State = "CustomKeyStoreInvalidStateException",
        NotUnderstood = "XksProxyInvalidResponseException",
        NotReachable = "XksProxyUriUnreachableException",
        BadKey = "XksKeyInvalidConfigurationException",
        KeyState = "KMSInvalidStateException";

    // The table of the proxy API specification: how Create- and UpdateCustomKeyStore, CreateKey and ConnectCustomKeyStore report an error. Null: the proxy does
    // not return this error for that operation.
    private static readonly (int Status, string Name, string? Setup, string Creation, string? Connection)[] Errors =
    [
        (400, "ValidationException", NotUnderstood, State, "XKS_PROXY_INVALID_RESPONSE"),
        (400, "InvalidStateException", null, BadKey, null),
        (400, "InvalidKeyUsageException", null, BadKey, null),
        (400, "InvalidCiphertextException", null, State, null),
        (401, "AuthenticationFailedException", "XksProxyIncorrectAuthenticationCredentialException", State, "INVALID_CREDENTIALS"),
        (403, "AccessDeniedException", null, KeyState, "XKS_PROXY_ACCESS_DENIED"),
        (404, "KeyNotFoundException", null, "XksKeyNotFoundException", null),
        (404, "InvalidUriPathException", "XksProxyInvalidConfigurationException", State, "XKS_PROXY_INVALID_CONFIGURATION"),
        (429, "ThrottlingException", NotReachable, State, "XKS_PROXY_TIMED_OUT"),
        (500, "InternalException", NotUnderstood, State, "XKS_PROXY_INVALID_RESPONSE"),
        (501, "UnsupportedOperationException", null, State, null),
        (503, "DependencyTimeoutException", NotReachable, State, "XKS_PROXY_TIMED_OUT"),
        (200, "nothing else", NotUnderstood, State, "XKS_PROXY_INVALID_RESPONSE"),
    ];

    private FakeProxy _proxy = null!;

    public async ValueTask InitializeAsync()
    {
        _proxy = await FakeProxy.StartAsync(world.ProxyAuthority);
        world.ProxyAddresses[_proxy.EndPoint.Address.ToString()] = _proxy.EndPoint;
    }

    public ValueTask DisposeAsync() => _proxy.DisposeAsync();

    [Fact]
    public async Task Each_proxy_error_is_mapped_to_the_error_of_AWS()
    {
        var (used, other) = (await ConnectedAsync("used"), Id(await CreateAsync("other", "/other/kms/xks/v1")));
        var key = (await CreateKeyAsync(used, "known")).Ok["KeyMetadata"]!["KeyId"]!.GetValue<string>();
        foreach (var (status, name, setup, creation, connection) in Errors)
        {
            _proxy.Instead = FakeProxy.Refuse(status, name);
            Assert.Equal((name, creation), (name, (await CreateKeyAsync(used, "new")).Result));
            Assert.Equal((name, KeyState), (name, (await EncryptAsync(key)).Result));
            if (setup is not null)
            {
                Assert.Equal((name, setup), (name, (await CreateAsync("new", "/new/kms/xks/v1")).Result));
            }

            if (connection is not null)
            {
                Assert.Equal((name, connection), (name, await FailureOfAsync(other)));
            }
        }

        // The cases: invalid JSON, no proxy, and another server's certificate.
        _proxy.Instead = http => http.Response.WriteAsync("<html>");
        Assert.Equal(NotUnderstood, (await CreateAsync("new", "/new/kms/xks/v1")).Result);
        world.ProxyAddresses["nobody.example"] = new IPEndPoint(_proxy.EndPoint.Address, 1);
        Assert.Equal(NotReachable, (await CreateAsync("new", "/new/kms/xks/v1", "nobody.example")).Result);
        using var stranger = new TestAuthority("stranger");
        await using var impostor = await FakeProxy.StartAsync(stranger);
        world.ProxyAddresses[impostor.EndPoint.Address.ToString()] = impostor.EndPoint;
        var untrusted = await CreateAsync("new", "/new/kms/xks/v1", impostor.EndPoint.Address.ToString());
        Assert.Equal(NotReachable, untrusted.Result);
    }

    [Fact]
    public async Task Request_to_a_silent_proxy_times_out_after_250_ms()
    {
        _proxy.Instead = http => Waiting.ForeverAsync(http.RequestAborted).ContinueWith(_ => { }, TaskScheduler.Default);
        var settings = new ProxySettings($"https://{_proxy.EndPoint.Address}", "/silent/kms/xks/v1", FirstCredential, new string('s', 43), "PUBLIC_ENDPOINT");
        using var silent = new XksProxy(settings, KmsWorld.Region, world.FakeProxies);

        var refusal = await Assert.ThrowsAsync<ProxyRefusal>(() => silent.CheckHealthAsync("1", "KmsHealthCheck", TestContext.Current.CancellationToken));

        Assert.Equal("XKS_PROXY_TIMED_OUT", refusal.ForClients.Connection);
        Assert.EndsWith("no answer within 250 ms", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Connected_store_changes_its_credential_and_path_without_a_failed_call()
    {
        var store = await ConnectedAsync("changed");
        var key = (await CreateKeyAsync(store, "key")).Ok["KeyMetadata"]!["KeyId"]!.GetValue<string>();
        var encrypted = (await EncryptAsync(key)).Ok["CiphertextBlob"]!;
        Assert.Equal(
            "OK",
            (
                await CallAsync(
                    "UpdateCustomKeyStore",
                    new()
                    {
                        ["CustomKeyStoreId"] = store,
                        ["XksProxyUriPath"] = "/changed2/kms/xks/v1",
                        ["XksProxyAuthenticationCredential"] = Credential(SecondCredential),
                    }
                )
            ).Result
        );
        Assert.Equal("aGk=", (await CallAsync("Decrypt", new() { ["CiphertextBlob"] = encrypted.DeepClone() })).Ok["Plaintext"]!.GetValue<string>());
        Assert.Contains(("/changed2/kms/xks/v1/keys/key/decrypt", "Decrypt", SecondCredential), _proxy.Requests);

        world.ProxyAddresses["elsewhere.example"] = _proxy.EndPoint;
        Assert.Equal(
            State,
            (await CallAsync("UpdateCustomKeyStore", new() { ["CustomKeyStoreId"] = store, ["XksProxyUriEndpoint"] = "https://elsewhere.example" })).Result
        );

        // The KMS checks the proxy's health when the store is connected, and then every two minutes.
        await Waiting.UntilAsync(() => _proxy.Requests.Any(request => request.Operation == "KmsHealthCheck"));
    }

    [Fact]
    public async Task Only_one_concurrent_request_gets_the_same_name_or_external_key()
    {
        var stores = await Task.WhenAll(Enumerable.Range(0, 6).Select(number => CreateAsync("same", $"/{number}/kms/xks/v1")));
        var store = Id(Assert.Single(stores, made => made.Result == "OK"));
        Assert.Equal(5, stores.Count(made => made.Result == "CustomKeyStoreNameInUseException"));
        await world.ConnectAsync(world.Stranger, store);
        var keys = await Task.WhenAll(Enumerable.Range(0, 6).Select(_ => CreateKeyAsync(store, "same")));
        Assert.Single(keys, made => made.Result == "OK");
        Assert.Equal(5, keys.Count(made => made.Result == "XksKeyAlreadyInUseException"));
    }

    [Fact]
    public async Task VPC_endpoint_service_belongs_to_one_key_store_and_is_contacted_on_connect()
    {
        const string Service = "com.amazonaws.vpce.us-east-1.vpce-svc-0123456789abcdef0";
        var nobody = new IPEndPoint(_proxy.EndPoint.Address, 1);
        (world.ProxyAddresses["vpc.example"], world.ProxyAddresses["vpc2.example"]) = (nobody, nobody);
        var store = Id(await CreateAsync("vpc", "/vpc/kms/xks/v1", "vpc.example", Service));
        var (there, again) = (
            await CreateAsync("vpc2", "/vpc2/kms/xks/v1", "vpc.example", Service),
            await CreateAsync("vpc2", "/vpc2/kms/xks/v1", "vpc2.example", Service)
        );
        Assert.Equal(("XksProxyUriEndpointInUseException", "XksProxyVpcEndpointServiceInUseException"), (there.Result, again.Result));

        // A request whose answer was lost is sent again.
        Assert.Equal(store, Id(await CreateAsync("vpc", "/vpc/kms/xks/v1", "vpc.example", Service)));
        Assert.Equal("XKS_PROXY_NOT_REACHABLE", await FailureOfAsync(store));
    }

    [Fact]
    public async Task Proxy_sees_the_role_of_a_session_and_must_keep_the_length_of_the_data()
    {
        var store = Id(await CreateAsync("roles", "/roles/kms/xks/v1"));
        var session = await world.AddRoleAsync("proxy-user", """{"Statement":{"Effect":"Allow","Action":"kms:*","Resource":"*"}}""");
        var role = $"arn:aws:iam::{world.Account}:role/proxy-user";
        await world.ConnectAsync(world.Stranger, store);
        var policy =
            $$"""{"Statement":{"Effect":"Allow","Principal":{"AWS":["{{role}}","arn:aws:iam::{{world.OtherAccount}}:root"]},"Action":"kms:*","Resource":"*"} }""";
        var made = await CallAsync(
            "CreateKey",
            new()
            {
                ["Origin"] = "EXTERNAL_KEY_STORE",
                ["CustomKeyStoreId"] = store,
                ["XksKeyId"] = "key",
                ["Policy"] = policy,
            }
        );
        var key = made.Ok["KeyMetadata"]!["Arn"]!.GetValue<string>();
        var encrypted = (await world.CallAsync(session, "Encrypt", new() { ["KeyId"] = key, ["Plaintext"] = "aGk=" })).Ok["CiphertextBlob"]!;
        Assert.Contains(role, _proxy.Principals);
        Assert.DoesNotContain(_proxy.Principals, principal => principal.Contains("assumed-role", StringComparison.Ordinal));

        _proxy.Padding = [0];
        foreach (var refused in (Answer[])[await EncryptAsync(key), await CallAsync("Decrypt", new() { ["CiphertextBlob"] = encrypted.DeepClone() })])
        {
            Assert.Equal(KeyState, refused.Result);
            Assert.EndsWith(new ProxyRefusal(ProxyRefusal.Malformed, "").ForClients.Text, refused.Message, StringComparison.Ordinal);
        }
    }

    private static string Id(Answer created) => created.Ok["CustomKeyStoreId"]!.GetValue<string>();

    private static JsonObject Credential(string id) => new() { ["AccessKeyId"] = id, ["RawSecretAccessKey"] = new string('s', 43) };

    private Task<Answer> CallAsync(string operation, JsonObject input) => world.CallAsync(world.Stranger, operation, input);

    private Task<Answer> CreateAsync(string name, string path, string? host = null, string? service = null)
    {
        var input = new JsonObject
        {
            ["CustomKeyStoreName"] = name,
            ["CustomKeyStoreType"] = "EXTERNAL_KEY_STORE",
            ["XksProxyConnectivity"] = service is null ? "PUBLIC_ENDPOINT" : "VPC_ENDPOINT_SERVICE",
            ["XksProxyUriEndpoint"] = $"https://{host ?? _proxy.EndPoint.Address.ToString()}",
            ["XksProxyUriPath"] = path,
            ["XksProxyAuthenticationCredential"] = Credential(FirstCredential),
        };
        if (service is not null)
        {
            input["XksProxyVpcEndpointServiceName"] = service;
        }

        return CallAsync("CreateCustomKeyStore", input);
    }

    private Task<Answer> CreateKeyAsync(string store, string external) =>
        CallAsync(
            "CreateKey",
            new()
            {
                ["Origin"] = "EXTERNAL_KEY_STORE",
                ["CustomKeyStoreId"] = store,
                ["XksKeyId"] = external,
            }
        );

    private Task<Answer> EncryptAsync(string key) => CallAsync("Encrypt", new() { ["KeyId"] = key, ["Plaintext"] = "aGk=" });

    private async Task<string> ConnectedAsync(string name)
    {
        var store = Id(await CreateAsync(name, $"/{name}/kms/xks/v1"));
        Assert.Equal("CONNECTED", (await world.ConnectAsync(world.Stranger, store))["ConnectionState"]!.GetValue<string>());
        return store;
    }

    // Connects a store that can't be connected, and returns why.
    private async Task<string> FailureOfAsync(string store)
    {
        var failed = await world.ConnectAsync(world.Stranger, store);
        Assert.Equal("FAILED", failed["ConnectionState"]!.GetValue<string>());
        Assert.Equal("OK", (await CallAsync("DisconnectCustomKeyStore", new() { ["CustomKeyStoreId"] = store })).Result);
        return failed["ConnectionErrorCode"]!.GetValue<string>();
    }
}
