using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Strongroom.Client;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.Tests.Keys;
using Strongroom.OtherClients;
using Strongroom.Wire;

namespace Strongroom.Kms.Tests.CustomKeyStores;

/// <summary>Custom key stores whose keys are in a customer's own cluster: a second real HSM.</summary>
[SystemTest(Needs.Processes)]
public sealed partial class ClusterStoreTests(KmsWorld world, TestHsm customer) : IClassFixture<TestHsm>
{
    private const string Password = "kmspassword";
    private static int _clusters;

    [Fact]
    public async Task Keys_are_stored_in_the_cluster_of_the_customer_and_work_while_the_store_is_connected()
    {
        var store = await StoreAsync();
        Assert.Equal("DISCONNECTED", (await DescribeAsync(store))["ConnectionState"]!.GetValue<string>());
        Assert.Equal("CustomKeyStoreInvalidStateException", (await CreateKeyAsync(store)).Result);
        await ConnectAsync(store);
        await ConnectAsync(store); // which is so already

        // A connected store can only be renamed.
        foreach (var (member, result) in ((string, string)[])[("KeyStorePassword", "CustomKeyStoreInvalidStateException"), ("NewCustomKeyStoreName", "OK")])
        {
            Assert.Equal(
                result,
                (await world.CallAsync("UpdateCustomKeyStore", new JsonObject { ["CustomKeyStoreId"] = store, [member] = "connected" })).Result
            );
        }

        // Nobody but the KMS knows the new password.
        await Assert.ThrowsAsync<HsmRefusedException>(() => LogInAsync(Password));

        var made = (await CreateKeyAsync(store)).Ok["KeyMetadata"]!;
        var key = made["KeyId"]!.GetValue<string>();
        Assert.Equal(
            ("AWS_CLOUDHSM", "Enabled", store),
            (made["Origin"]!.GetValue<string>(), made["KeyState"]!.GetValue<string>(), made["CustomKeyStoreId"]!.GetValue<string>())
        );
        var context = new JsonObject { ["app"] = "test" };
        var encrypted = (
            await world.CallAsync(
                "Encrypt",
                new JsonObject
                {
                    ["KeyId"] = key,
                    ["Plaintext"] = "aGk=",
                    ["EncryptionContext"] = context.DeepClone(),
                }
            )
        ).Ok["CiphertextBlob"]!;
        var decrypt = new JsonObject { ["CiphertextBlob"] = encrypted.DeepClone(), ["EncryptionContext"] = context.DeepClone() };
        Assert.Equal("aGk=", await PlaintextAsync(decrypt));
        Assert.Equal("InvalidCiphertextException", (await world.CallAsync("Decrypt", new JsonObject { ["CiphertextBlob"] = encrypted.DeepClone() })).Result);
        var drawn = (await world.CallAsync("GenerateDataKey", new JsonObject { ["KeyId"] = key, ["KeySpec"] = "AES_256" })).Ok;
        Assert.Equal(
            drawn["Plaintext"]!.GetValue<string>(),
            await PlaintextAsync(new JsonObject { ["CiphertextBlob"] = drawn["CiphertextBlob"]!.DeepClone() })
        );
        Assert.Equal(
            8,
            Convert
                .FromBase64String(
                    (await world.CallAsync("GenerateRandom", new JsonObject { ["NumberOfBytes"] = 8, ["CustomKeyStoreId"] = store })).Ok[
                        "Plaintext"
                    ]!.GetValue<string>()
                )
                .Length
        );

        Assert.Equal("encryption sdk ok\n", ClientScripts.Run(world.Admin, world.Url, "encryption-sdk.mjs", world.Arn(key)));

        // Re-encrypts to a key outside the custom key store, and back.
        var own = (
            await world.CallAsync(
                "ReEncrypt",
                new JsonObject
                {
                    ["CiphertextBlob"] = encrypted.DeepClone(),
                    ["SourceEncryptionContext"] = context.DeepClone(),
                    ["DestinationKeyId"] = await world.KeyAsync(),
                }
            )
        ).Ok["CiphertextBlob"]!;
        var back = (await world.CallAsync("ReEncrypt", new JsonObject { ["CiphertextBlob"] = own.DeepClone(), ["DestinationKeyId"] = key })).Ok[
            "CiphertextBlob"
        ]!;
        Assert.Equal("aGk=", await PlaintextAsync(new JsonObject { ["CiphertextBlob"] = back.DeepClone() }));
        foreach (var operation in (string[])["EnableKeyRotation", "RotateKeyOnDemand", "GetKeyRotationStatus"])
        {
            Assert.Equal("UnsupportedOperationException", (await world.CallAsync(operation, new JsonObject { ["KeyId"] = key })).Result);
        }

        Assert.Equal("OK", (await world.CallAsync("DisconnectCustomKeyStore", Named(store))).Result);
        var refused = await world.CallAsync("Decrypt", decrypt.DeepClone().AsObject());
        Assert.Equal(("KMSInvalidStateException", $"{world.Arn(key)} is unavailable."), (refused.Result, refused.Message));
        Assert.Equal(
            "Unavailable",
            (await world.CallAsync("DescribeKey", new JsonObject { ["KeyId"] = key })).Ok["KeyMetadata"]!["KeyState"]!.GetValue<string>()
        );
        Assert.Equal("CustomKeyStoreHasCMKsException", (await world.CallAsync("DeleteCustomKeyStore", Named(store))).Result);
        await ConnectAsync(store);
        Assert.Equal("aGk=", await PlaintextAsync(decrypt));
        await KeyStateTests.CheckUnavailableAsync(world, key, async () =>
            Assert.Equal("OK", (await world.CallAsync("DisconnectCustomKeyStore", Named(store))).Result)
        );
    }

    [Fact]
    public async Task KMS_reflects_changes_that_the_customer_makes_in_the_cluster()
    {
        var store = await StoreAsync();
        await ConnectAsync(store);
        var (first, second) = (await KeyAsync(store), await KeyAsync(store));
        var ciphertexts = new List<JsonObject>();
        foreach (var key in (string[])[first, second])
        {
            ciphertexts.Add(
                new JsonObject
                {
                    ["CiphertextBlob"] = (await world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = key, ["Plaintext"] = "aGk=" })).Ok[
                        "CiphertextBlob"
                    ]!.DeepClone(),
                }
            );
        }

        // The store recovers automatically when an HSM stops and restarts.
        await customer.RestartAsync();
        Assert.Equal("aGk=", await PlaintextAsync(ciphertexts[0]));

        // The admin gives kmsuser another password; then the customer deletes a key as that user.
        await SetPasswordAsync();
        await using (var client = await LogInAsync(Password))
        await using (var session = await client.OpenSessionAsync(readWrite: true, TestContext.Current.CancellationToken))
        {
            var handle = Assert.Single(
                await session.FindAsync([new WireAttribute(3, Encoding.UTF8.GetBytes(world.Arn(first)))], TestContext.Current.CancellationToken)
            );
            var attributes = await session.GetAttributesAsync(handle, [0x162, 0x11], TestContext.Current.CancellationToken);
            Assert.Equal((0, 0x11UL), (attributes[0].Value!.Value.Span[0], attributes[1].Rv)); // not extractable; its value is sensitive
            await session.DestroyObjectAsync(handle, TestContext.Current.CancellationToken);
        }

        // However often it is asked, the KMS sends a wrong password only once, because the fifth would lock the user.
        foreach (var refused in await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => world.CallAsync("Decrypt", ciphertexts[1].DeepClone().AsObject()))))
        {
            Assert.Equal("KMSInvalidStateException", refused.Result);
            Assert.Contains("kmsuser can't log in", refused.Message, StringComparison.Ordinal);
        }

        await (await LogInAsync(Password)).DisposeAsync();
        Assert.Equal("OK", (await world.CallAsync("DisconnectCustomKeyStore", Named(store))).Result);
        Assert.Equal(
            "OK",
            (await world.CallAsync("UpdateCustomKeyStore", new JsonObject { ["CustomKeyStoreId"] = store, ["KeyStorePassword"] = Password })).Result
        );
        await ConnectAsync(store);
        Assert.Equal("aGk=", await PlaintextAsync(ciphertexts[1]));
        var deleted = await world.CallAsync("Decrypt", ciphertexts[0].DeepClone().AsObject());
        Assert.Equal("KMSInvalidStateException", deleted.Result);
        Assert.Contains($"label {world.Arn(first)} was deleted", deleted.Message, StringComparison.Ordinal);
        Assert.Equal("OK", (await world.CallAsync("DisconnectCustomKeyStore", Named(store))).Result);
    }

    [Fact]
    public async Task Key_shared_with_kmsuser_cannot_replace_a_KMS_key()
    {
        var cancel = TestContext.Current.CancellationToken;
        var store = await StoreAsync();
        await ConnectAsync(store);
        var key = await KeyAsync(store);
        await using (var admin = new HsmClient(customer.Options))
        {
            await admin.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), cancel);
            await admin.CreateUserAsync("somebody", Role.CryptoUser, "anotherpassword"u8.ToArray(), cancel);
        }

        await using var client = new HsmClient(customer.Options);
        await client.LoginAsync(UserType.User, "somebody", "anotherpassword"u8.ToArray(), cancel);
        await using var session = await client.OpenSessionAsync(readWrite: true, cancel);
        WireAttribute[] template =
        [
            new(0x1, new byte[] { 1 }),
            new(0x3, Encoding.UTF8.GetBytes(world.Arn(key))),
            new(0x161, BitConverter.GetBytes(32UL)),
            new(0x104, new byte[] { 1 }),
            new(0x105, new byte[] { 1 }),
        ];
        var foreign = await session.GenerateKeyAsync(new WireMechanism(0x1080, 0), template, cancel);
        await client.ShareKeyAsync(foreign, "kmsuser", cancel);

        // The KMS looks for the key when it is used for the first time.
        var encrypted = (await world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = key, ["Plaintext"] = "aGk=" })).Ok["CiphertextBlob"]!;
        await client.UnshareKeyAsync(foreign, "kmsuser", cancel);
        Assert.Equal("aGk=", await PlaintextAsync(new JsonObject { ["CiphertextBlob"] = encrypted.DeepClone() }));
        await session.DestroyObjectAsync(foreign, cancel);
        Assert.Equal("OK", (await world.CallAsync("DisconnectCustomKeyStore", Named(store))).Result);
    }

    [Fact]
    public async Task Calls_that_arrive_together_before_the_login_all_find_their_key()
    {
        var cancel = TestContext.Current.CancellationToken;
        await SetPasswordAsync();
        await using (var client = await LogInAsync(Password))
        await using (var session = await client.OpenSessionAsync(readWrite: true, cancel))
        {
            await session.GenerateKeyAsync(
                new WireMechanism(0x1080, 0),
                [new(0x1, new byte[] { 1 }), new(0x3, "together"u8.ToArray()), new(0x161, BitConverter.GetBytes(32UL))],
                cancel
            );
        }

        await using var login = KmsUserLogin.CreateStandingLogin(customer.Options, Password);
        Assert.All(await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => login.FindOneAsync("together", cancel))), key => Assert.NotNull(key));
    }

    /// <summary>The cluster is identified by its TLS key, which can be replaced.</summary>
    [Fact]
    public async Task Cluster_is_recognised_after_its_key_has_changed()
    {
        var cluster = Cluster();
        var store = (await CreateAsync(cluster)).Ok["CustomKeyStoreId"]!.GetValue<string>();
        world.Clusters[cluster] = world.Clusters[cluster] with { Lineage = "another key" };
        Assert.Equal("CloudHsmClusterInUseException", (await CreateAsync(cluster)).Result);
        Assert.Equal(
            "OK",
            (await world.CallAsync("UpdateCustomKeyStore", new JsonObject { ["CustomKeyStoreId"] = store, ["KeyStorePassword"] = "otherpassword" })).Result
        );
    }

    /// <summary>AWS's clients wait for a minute.</summary>
    [Fact]
    public void Hanging_cluster_times_out_before_clients_give_up() =>
        Assert.True(KmsUserLogin.AdaptOptions(customer.Options).AnswerWithin <= TimeSpan.FromSeconds(10));

    [Fact]
    public async Task Clone_replaces_a_lost_cluster()
    {
        var cancel = TestContext.Current.CancellationToken;
        var (lost, stranger) = (Cluster(), Cluster());
        await SetPasswordAsync();
        var store = (await CreateAsync(lost)).Ok["CustomKeyStoreId"]!.GetValue<string>();
        await ConnectAsync(store);
        var encrypted = (await world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = await KeyAsync(store), ["Plaintext"] = "aGk=" })).Ok["CiphertextBlob"]!;

        using var folder = new TestFolder();
        var (state, address) = (folder.File("clone"), TestHsm.RandomLoopback());
        await using (var control = new ControlClient(Path.Combine(customer.State, "control.sock")))
        {
            await control.BackupAsync(folder.File("backup"), cancel);
        }

        await TestHsm.CreateAsync(state, address);
        await using var hsm = await HsmProcess.RunAsync(state);
        await using (var control = new ControlClient(Path.Combine(state, "control.sock")))
        {
            await TestHsm.CertifyAsync(control);
            await control.RestoreAsync(folder.File("backup"), default, Path.Combine(customer.State, "root.key"), cancel);
            await control.AcceptStoreAsync([new("admin", "adminpassword"u8.ToArray(), default)], cancel);
        }

        var clone = Cluster();
        world.Clusters[clone] = world.Clusters[lost] with { Hsms = customer.Options with { Hsms = [new IPEndPoint(address, customer.EndPoint.Port)] } };
        world.Clusters.TryRemove(lost, out _);
        Assert.Equal("OK", (await world.CallAsync("DisconnectCustomKeyStore", Named(store))).Result);
        Assert.Equal("CloudHsmClusterNotRelatedException", (await UpdateAsync(stranger)).Result);
        Assert.Equal("OK", (await UpdateAsync(clone)).Result);
        await ConnectAsync(store);
        Assert.Equal("aGk=", await PlaintextAsync(new JsonObject { ["CiphertextBlob"] = encrypted.DeepClone() }));
        Assert.Equal("OK", (await world.CallAsync("DisconnectCustomKeyStore", Named(store))).Result);

        Task<Answer> UpdateAsync(string cluster) =>
            world.CallAsync("UpdateCustomKeyStore", new JsonObject { ["CustomKeyStoreId"] = store, ["CloudHsmClusterId"] = cluster });
    }

    private static JsonObject Named(string store) => new() { ["CustomKeyStoreId"] = store };

    private Task<Answer> CreateKeyAsync(string store) =>
        world.CallAsync("CreateKey", new JsonObject { ["Origin"] = "AWS_CLOUDHSM", ["CustomKeyStoreId"] = store });

    private async Task<string> KeyAsync(string store) => (await CreateKeyAsync(store)).Ok["KeyMetadata"]!["KeyId"]!.GetValue<string>();

    private async Task<string> PlaintextAsync(JsonObject request) =>
        (await world.CallAsync("Decrypt", request.DeepClone().AsObject())).Ok["Plaintext"]!.GetValue<string>();

    private async Task<JsonNode> DescribeAsync(string store) =>
        Assert.Single((await world.CallAsync("DescribeCustomKeyStores", Named(store))).Ok["CustomKeyStores"]!.AsArray())!;

    // Each test uses the same HSM as a different cluster.
    private string Cluster(string[]? zones = null)
    {
        var id = $"cluster-test{Interlocked.Increment(ref _clusters) + 'a':x}aaaaaa".Replace('0', 'z').Replace('1', 'y').Replace('8', 'x').Replace('9', 'w');
        world.Clusters[id] = new CustomerCluster(IsActive: true, zones ?? ["one", "two"], customer.Customer.Pem, id, customer.Options);
        return id;
    }

    private Task<Answer> CreateAsync(string cluster, string? anchor = null, string? name = null) =>
        world.CallAsync(
            "CreateCustomKeyStore",
            new JsonObject
            {
                ["CustomKeyStoreName"] = name ?? Guid.NewGuid().ToString(),
                ["CloudHsmClusterId"] = cluster,
                ["TrustAnchorCertificate"] = anchor ?? customer.Customer.Pem,
                ["KeyStorePassword"] = Password,
            }
        );

    private async Task<string> StoreAsync()
    {
        await SetPasswordAsync();
        return (await CreateAsync(Cluster())).Ok["CustomKeyStoreId"]!.GetValue<string>();
    }

    private async Task ConnectAsync(string store)
    {
        Assert.Equal("OK", (await world.CallAsync("ConnectCustomKeyStore", Named(store))).Result);
        await WaitAsync(store, "CONNECTED");
    }

    private async Task WaitAsync(string store, string state)
    {
        JsonNode described = null!;
        await Waiting.UntilAsync(async () => (described = await DescribeAsync(store))["ConnectionState"]!.GetValue<string>() != "CONNECTING");
        Assert.Equal(state, described["ConnectionState"]!.GetValue<string>());
    }

    private async Task SetPasswordAsync(string password = Password)
    {
        await using var admin = new HsmClient(customer.Options);
        await admin.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), TestContext.Current.CancellationToken);
        try
        {
            await admin.CreateUserAsync("kmsuser", Role.CryptoUser, Encoding.UTF8.GetBytes(password), TestContext.Current.CancellationToken);
        }
        catch (HsmRefusedException)
        {
            await admin.ChangePasswordAsync("kmsuser", Role.CryptoUser, Encoding.UTF8.GetBytes(password), TestContext.Current.CancellationToken);
        }
    }

    // Also deletes the other tests' keys, because a user who owns keys can't be deleted.
    private async Task RemoveUserAsync()
    {
        var cancel = TestContext.Current.CancellationToken;
        await SetPasswordAsync();
        await using (var user = await LogInAsync(Password))
        await using (var session = await user.OpenSessionAsync(readWrite: true, cancel))
        {
            foreach (var key in await session.FindAsync([], cancel))
            {
                await session.DestroyObjectAsync(key, cancel);
            }
        }

        await using var admin = new HsmClient(customer.Options);
        await admin.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), cancel);
        await admin.DeleteUserAsync("kmsuser", Role.CryptoUser, cancel);
    }

    private async Task<HsmClient> LogInAsync(string password)
    {
        var client = new HsmClient(customer.Options);
        await client.LoginAsync(UserType.User, "kmsuser", Encoding.UTF8.GetBytes(password), TestContext.Current.CancellationToken);
        return client;
    }
}
