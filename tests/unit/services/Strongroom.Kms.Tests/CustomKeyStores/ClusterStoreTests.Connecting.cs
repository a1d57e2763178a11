using System.Net;
using System.Text.Json.Nodes;
using Strongroom.Client;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.Records;

namespace Strongroom.Kms.Tests.CustomKeyStores;

// Creating and connecting a store, and the password of kmsuser.
public sealed partial class ClusterStoreTests
{
    [Fact]
    public async Task Store_reports_why_it_cannot_be_connected()
    {
        var cluster = Cluster();
        await SetPasswordAsync();
        var store = (await CreateAsync(cluster)).Ok["CustomKeyStoreId"]!.GetValue<string>();
        await SetPasswordAsync("anotherpassword");
        await FailsAsync("INVALID_CREDENTIALS");
        Assert.Equal("CustomKeyStoreInvalidStateException", (await world.CallAsync("ConnectCustomKeyStore", Named(store))).Result);
        foreach (var member in (string[])["KeyStorePassword", "NewCustomKeyStoreName"])
        {
            var update = new JsonObject { ["CustomKeyStoreId"] = store, [member] = "anotherpassword" };
            Assert.Equal("CustomKeyStoreInvalidStateException", (await world.CallAsync("UpdateCustomKeyStore", update)).Result);
        }

        for (var wrong = 0; wrong < 5; wrong++)
        {
            await Assert.ThrowsAsync<HsmRefusedException>(() => LogInAsync("wrongpassword"));
        }

        await FailsAsync("USER_LOCKED_OUT");
        await RemoveUserAsync();
        await FailsAsync("USER_NOT_FOUND");
        var found = world.Clusters[cluster];
        world.Clusters[cluster] = found with
        {
            Hsms = found.Hsms! with { Hsms = [new IPEndPoint(customer.EndPoint.Address, 1)], ReachWithin = TimeSpan.FromMilliseconds(200) },
        };
        await FailsAsync("NETWORK_ERRORS");
        world.Clusters[cluster] = found with { IsActive = false, Zones = [], Hsms = null };
        await FailsAsync("INSUFFICIENT_CLOUDHSM_HSMS");
        world.Clusters.TryRemove(cluster, out _);
        await FailsAsync("CLUSTER_NOT_FOUND");
        Assert.Equal("OK", (await world.CallAsync("DeleteCustomKeyStore", Named(store))).Result);
        Assert.Equal("CustomKeyStoreNotFoundException", (await world.CallAsync("DescribeCustomKeyStores", Named(store))).Result);

        async Task FailsAsync(string code)
        {
            await world.CallAsync("DisconnectCustomKeyStore", Named(store));
            Assert.Equal("OK", (await world.CallAsync("ConnectCustomKeyStore", Named(store))).Result);
            await WaitAsync(store, "FAILED");
            Assert.Equal(code, (await DescribeAsync(store))["ConnectionErrorCode"]!.GetValue<string>());
            Assert.EndsWith(code, await FindTroubleAsync(store), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Status_names_a_connected_store_with_unusable_keys()
    {
        await SetPasswordAsync();
        var store = (await CreateAsync(Cluster())).Ok["CustomKeyStoreId"]!.GetValue<string>();
        await world.ConnectAsync(world.Admin, store);
        Assert.Null(await FindTroubleAsync(store));
        await SetPasswordAsync("anotherpassword");
        Assert.StartsWith("kmsuser can't log in", await FindTroubleAsync(store), StringComparison.Ordinal);
        await world.CallAsync("DisconnectCustomKeyStore", Named(store));
        Assert.Null(await FindTroubleAsync(store));
        await world.CallAsync("DeleteCustomKeyStore", Named(store));
    }

    [Fact]
    public async Task Restarts_do_not_lock_kmsuser_when_its_password_was_changed()
    {
        await using var own = new KmsWorld();
        await own.InitializeAsync();
        await SetPasswordAsync();
        var cluster = Cluster();
        own.Clusters[cluster] = world.Clusters[cluster];
        var request = new JsonObject
        {
            ["CustomKeyStoreName"] = "restarted",
            ["CloudHsmClusterId"] = cluster,
            ["TrustAnchorCertificate"] = customer.Customer.Pem,
            ["KeyStorePassword"] = Password,
        };
        var store = (await own.CallAsync("CreateCustomKeyStore", request)).Ok["CustomKeyStoreId"]!.GetValue<string>();
        await own.ConnectAsync(own.Admin, store);
        await SetPasswordAsync();
        for (var restarts = 0; restarts < 6; restarts++)
        {
            var (_, cause) = Assert.Single(await own.Kms.FindStoreTroublesAsync(TestContext.Current.CancellationToken));
            Assert.StartsWith("kmsuser can't log in", cause, StringComparison.Ordinal);
            await own.RestartAsync();
        }

        Assert.Equal("OK", (await own.CallAsync("DisconnectCustomKeyStore", Named(store))).Result);
        Assert.Equal(
            "OK",
            (await own.CallAsync("UpdateCustomKeyStore", new JsonObject { ["CustomKeyStoreId"] = store, ["KeyStorePassword"] = Password })).Result
        );
        Assert.Equal("CONNECTED", (await own.ConnectAsync(own.Admin, store))["ConnectionState"]!.GetValue<string>());
        Assert.Empty(await own.Kms.FindStoreTroublesAsync(TestContext.Current.CancellationToken));
    }

    // Other tests have stores of their own.
    private async Task<string?> FindTroubleAsync(string store) =>
        (await world.Kms.FindStoreTroublesAsync(TestContext.Current.CancellationToken))
            .SingleOrDefault(one => one.Store.Contains(store, StringComparison.Ordinal))
            .Cause;

    /// <summary>The KMS's log warns administrators before programs fail. Programs may not ask for their keys until their next start.</summary>
    [Fact]
    public async Task KMS_detects_a_changed_password_of_kmsuser()
    {
        var cancel = TestContext.Current.CancellationToken;
        await SetPasswordAsync();
        await using var store = new ClusterKeyStore(KmsUserLogin.CreateStandingLogin(customer.Options, Password), () => Task.FromResult(false));
        await store.CheckHealthAsync(cancel);
        await store.CheckHealthAsync(cancel);
        await SetPasswordAsync("anotherpassword");
        var failure = await Assert.ThrowsAsync<KeyStoreFailure>(() => store.CheckHealthAsync(cancel));
        Assert.StartsWith("kmsuser can't log in", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task New_password_is_saved_before_it_is_set_and_an_interrupted_change_is_finished()
    {
        var cancel = TestContext.Current.CancellationToken;
        await SetPasswordAsync();
        var begun = new ClusterStoreSettings(Cluster(), "", "", Password);

        // The KMS stops before kmsuser has the new password …
        await Assert.ThrowsAsync<IOException>(() => KmsUserLogin.TakeOverAsync(world.Clusters, begun, Interrupt, cancel));
        await (await LogInAsync(Password)).DisposeAsync();

        // … or after that, and before anybody knows the password.
        var pending = begun;
        await KmsUserLogin.TakeOverAsync(world.Clusters, pending, Keep, cancel);
        var finished = await KmsUserLogin.TakeOverAsync(world.Clusters, pending, Interrupt, cancel);
        Assert.Equal((pending.NextPassword, null), (finished.Password, finished.NextPassword));
        await (await LogInAsync(finished.Password)).DisposeAsync();

        Task Keep(ClusterStoreSettings settings)
        {
            pending = settings;
            return Task.CompletedTask;
        }

        Task Interrupt(ClusterStoreSettings settings)
        {
            Assert.NotNull(settings.NextPassword);
            throw new IOException();
        }
    }

    [Theory]
    [InlineData("cluster-nowherenowh", null, null, "CloudHsmClusterNotFoundException")]
    [InlineData(null, "-----BEGIN CERTIFICATE-----", null, "IncorrectTrustAnchorException")]
    [InlineData(null, null, "twice", "CustomKeyStoreNameInUseException")]
    public async Task Store_is_validated_before_it_is_created(string? cluster, string? anchor, string? name, string error)
    {
        var known = Cluster();
        if (name is not null && (await world.CallAsync("DescribeCustomKeyStores", new JsonObject { ["CustomKeyStoreName"] = name })).Result != "OK")
        {
            Assert.Equal("OK", (await CreateAsync(Cluster(), null, name)).Result);
        }

        Assert.Equal(error, (await CreateAsync(cluster ?? known, anchor, name)).Result);
    }

    [Fact]
    public async Task Creating_a_store_or_key_needs_HSMs_in_two_zones_and_using_it_needs_one()
    {
        const string Refused = "CloudHsmClusterInvalidConfigurationException";
        await SetPasswordAsync();
        var cluster = Cluster(["one", "one"]);
        Assert.Equal(Refused, (await CreateAsync(cluster)).Result);
        world.Clusters[cluster] = world.Clusters[cluster] with { Zones = ["one", "two"] };
        var store = (await CreateAsync(cluster)).Ok["CustomKeyStoreId"]!.GetValue<string>();
        await ConnectAsync(store);
        var key = await KeyAsync(store);
        Assert.Equal("OK", (await world.CallAsync("DisconnectCustomKeyStore", Named(store))).Result);

        world.Clusters[cluster] = world.Clusters[cluster] with { Zones = ["one"] };
        Assert.Equal(
            Refused,
            (await world.CallAsync("UpdateCustomKeyStore", new JsonObject { ["CustomKeyStoreId"] = store, ["KeyStorePassword"] = Password })).Result
        );
        await ConnectAsync(store);
        Assert.Equal(Refused, (await CreateKeyAsync(store)).Result);
        Assert.Equal("OK", (await world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = key, ["Plaintext"] = "aGk=" })).Result);
        Assert.Equal("OK", (await world.CallAsync("DisconnectCustomKeyStore", Named(store))).Result);
    }
}
