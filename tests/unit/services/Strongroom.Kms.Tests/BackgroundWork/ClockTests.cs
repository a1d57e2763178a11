using System.Text.Json.Nodes;
using Strongroom.Client;
using Strongroom.Faults;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.Tests.ImportAndRotation;

namespace Strongroom.Kms.Tests.BackgroundWork;

/// <summary>Time-driven changes: rotation, expiry of imported material, and deletion.</summary>
[SystemTest(Needs.Processes)]
public sealed class ClockTests : IAsyncLifetime
{
    // Each test has its own KMS, because a KMS remembers how its clock has jumped, and is more careful afterwards.
    private readonly KmsWorld _world = new();

    public ValueTask InitializeAsync() => _world.InitializeAsync();

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Fact]
    public async Task Keys_rotate_expire_and_are_deleted_when_due()
    {
        var (rotating, ending, kept, imported) = (
            await _world.KeyAsync(),
            await _world.KeyAsync(),
            await _world.KeyAsync(),
            await _world.KeyAsync(more: new JsonObject { ["Origin"] = "EXTERNAL" })
        );
        Assert.Equal("OK", (await _world.CallAsync("EnableKeyRotation", new JsonObject { ["KeyId"] = rotating, ["RotationPeriodInDays"] = 90 })).Result);
        Assert.Equal("OK", (await _world.CallAsync("CreateAlias", new JsonObject { ["AliasName"] = "alias/ending", ["TargetKeyId"] = ending })).Result);
        Assert.Equal("OK", (await _world.CallAsync("ScheduleKeyDeletion", new JsonObject { ["KeyId"] = ending, ["PendingWindowInDays"] = 7 })).Result);
        Assert.Equal("OK", (await _world.CallAsync("ScheduleKeyDeletion", new JsonObject { ["KeyId"] = kept, ["PendingWindowInDays"] = 30 })).Result);
        Assert.Equal("OK", (await ImportTests.ImportAsync(_world, imported, new byte[32], validTo: _world.Clock.Now.AddDays(3))).Result);

        // Imported material expires on time, even if the background work has not run yet.
        var decrypt = new JsonObject
        {
            ["CiphertextBlob"] = (await _world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = imported, ["Plaintext"] = "aGk=" })).Ok[
                "CiphertextBlob"
            ]!.DeepClone(),
        };
        _world.PassUntil(TimeSpan.FromDays(3) - TimeSpan.FromMinutes(10));
        Assert.Equal("OK", (await _world.CallAsync("Decrypt", decrypt)).Result);
        _world.PassUntil(TimeSpan.FromDays(3));
        var refused = await _world.CallAsync("Decrypt", decrypt);
        Assert.Equal(("KMSInvalidStateException", $"{_world.Arn(imported)} is pending import."), (refused.Result, refused.Message));
        Assert.Equal(
            "KMSInvalidStateException",
            (await _world.CallAsync("GenerateDataKey", new JsonObject { ["KeyId"] = imported, ["KeySpec"] = "AES_256" })).Result
        );
        Assert.Equal("PendingImport", await StateAsync(imported));

        await PassAsync(8);
        Assert.Equal("NotFoundException", (await _world.CallAsync("DescribeKey", new JsonObject { ["KeyId"] = ending })).Result);
        Assert.Equal("NotFoundException", (await _world.CallAsync("DescribeKey", new JsonObject { ["KeyId"] = "alias/ending" })).Result);
        Assert.Equal(["PendingDeletion", "PendingImport"], await Task.WhenAll(StateAsync(kept), StateAsync(imported)));
        Assert.Empty(await RotationsAsync(rotating));
        Assert.Equal("OK", (await _world.CallAsync("CancelKeyDeletion", new JsonObject { ["KeyId"] = kept })).Result);

        _world.PassUntil(TimeSpan.FromDays(90) - TimeSpan.FromMinutes(10));
        Assert.Equal("ConflictException", (await _world.CallAsync("RotateKeyOnDemand", new JsonObject { ["KeyId"] = rotating })).Result);

        await PassAsync(91);
        Assert.Equal(["AUTOMATIC"], (await RotationsAsync(rotating)).Select(rotation => rotation!["RotationType"]!.GetValue<string>()));
        Assert.Equal("Disabled", await StateAsync(kept));

        // The trail has each of these changes once, and nothing for the key that was kept.
        Assert.Equal(["DeleteKey"], OwnEvents(ending));
        Assert.Equal(["DeleteExpiredKeyMaterial"], OwnEvents(imported));
        Assert.Equal(["RotateKey"], OwnEvents(rotating));
        Assert.Empty(OwnEvents(kept));

        IEnumerable<string> OwnEvents(string key) =>
            _world.EventsOf(key).Where(logged => (string?)logged["eventType"] == "AwsServiceEvent").Select(logged => (string)logged["eventName"]!);
    }

    [Fact]
    public async Task Policy_can_protect_keys_that_were_used_recently()
    {
        var user = _world.AddUser(
            "careful",
            """{"Statement":[{"Effect":"Allow","Action":"kms:*","Resource":"*"},{"Effect":"Deny","Action":"kms:*","Resource":"*","Condition":{"NumericLessThan":{"kms:TrailingDaysWithoutKeyUsage":3}}}]}"""
        );
        var (used, unused) = (await _world.KeyAsync(), await _world.KeyAsync());
        Assert.Equal("AccessDeniedException", (await _world.CallAsync(user, "DisableKey", new JsonObject { ["KeyId"] = unused })).Result);
        _world.PassUntil(TimeSpan.FromDays(4));
        Assert.Equal("OK", (await _world.CallAsync(user, "Encrypt", new JsonObject { ["KeyId"] = used, ["Plaintext"] = "aGk=" })).Result);
        Assert.Equal("AccessDeniedException", (await _world.CallAsync(user, "ScheduleKeyDeletion", new JsonObject { ["KeyId"] = used })).Result);
        Assert.Equal("OK", (await _world.CallAsync(user, "DisableKey", new JsonObject { ["KeyId"] = unused })).Result);
    }

    [Fact]
    public async Task A_wrong_clock_deletes_no_key_and_no_imported_material()
    {
        var (ending, imported) = (await _world.KeyAsync(), await _world.KeyAsync(more: new JsonObject { ["Origin"] = "EXTERNAL" }));
        Assert.Equal("OK", (await _world.CallAsync("ScheduleKeyDeletion", new JsonObject { ["KeyId"] = ending, ["PendingWindowInDays"] = 7 })).Result);
        Assert.Equal("OK", (await ImportTests.ImportAsync(_world, imported, new byte[32], validTo: _world.Clock.Now.AddDays(3))).Result);
        foreach (var days in new[] { 10, -3000, 0 })
        {
            _world.Clock.Jump(_world.Clock.Start.AddDays(days) - _world.Clock.Now);
            await _world.Kms.DoDueAsync(TestContext.Current.CancellationToken);
            Assert.Equal("PendingDeletion", await StateAsync(ending));

            // While the wall clock is wrong, other changes must not drop the key's material as expired, just as the background work must not.
            Assert.Equal("OK", (await _world.CallAsync("UpdateKeyDescription", new JsonObject { ["KeyId"] = imported, ["Description"] = $"{days}" })).Result);
            await _world.RestartAsync();
        }

        Assert.Equal("Enabled", await StateAsync(imported));
        Assert.Equal("OK", (await _world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = imported, ["Plaintext"] = "aGk=" })).Result);
        Assert.Equal("OK", (await _world.CallAsync("CancelKeyDeletion", new JsonObject { ["KeyId"] = ending })).Result);
        Assert.Equal("Disabled", await StateAsync(ending));
    }

    [Fact]
    public async Task Recreated_replica_inherits_nothing_from_the_deleted_one()
    {
        const string There = "yy-north-1";
        var key = await _world.KeyAsync(more: new JsonObject { ["MultiRegion"] = true });
        var (named, replicate) = (new JsonObject { ["KeyId"] = key }, new JsonObject { ["KeyId"] = key, ["ReplicaRegion"] = There });
        Assert.Equal("OK", (await _world.CallAsync("ReplicateKey", replicate)).Result);
        Assert.Equal("OK", (await _world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = key, ["Plaintext"] = "aGk=" }, There)).Result);
        Assert.Equal(
            "OK",
            (
                await _world.CallAsync(
                    "CreateGrant",
                    new JsonObject
                    {
                        ["KeyId"] = key,
                        ["GranteePrincipal"] = _world.UserArn("admin"),
                        ["Operations"] = new JsonArray("Encrypt"),
                    },
                    There
                )
            ).Result
        );
        Assert.Equal("OK", (await _world.CallAsync("ScheduleKeyDeletion", new JsonObject { ["KeyId"] = key, ["PendingWindowInDays"] = 7 }, There)).Result);
        await PassAsync(6);

        // After the deletion date, nobody can cancel the deletion.
        _world.PassUntil(TimeSpan.FromDays(8));
        Assert.Equal("NotFoundException", (await _world.CallAsync("CancelKeyDeletion", named, There)).Result);
        await PassAsync(8);
        Assert.Equal("OK", (await _world.CallAsync("ReplicateKey", replicate)).Result);
        Assert.Empty((await _world.CallAsync("ListGrants", named, There)).Ok["Grants"]!.AsArray());
        Assert.Empty((await _world.CallAsync("GetKeyLastUsage", named, There)).Ok["KeyLastUsage"]!.AsObject());
    }

    [Fact]
    public async Task Unfinished_key_is_removed_from_the_cluster_of_the_customer()
    {
        const string Cluster = "cluster-halfdonekey";
        var cancel = TestContext.Current.CancellationToken;
        await using (var admin = new HsmClient(_world.Hsm.Options))
        {
            await admin.LoginAsync(Wire.UserType.So, "admin", "adminpassword"u8.ToArray(), cancel);
            await admin.CreateUserAsync("kmsuser", Wire.Role.CryptoUser, "kmspassword"u8.ToArray(), cancel);
        }

        await using var path = new NetworkPath(_world.Hsm.EndPoint);
        _world.Clusters[Cluster] = new CustomerCluster(
            IsActive: true,
            ["one", "two"],
            _world.Hsm.Customer.Pem,
            Cluster,
            _world.Hsm.Options with
            {
                Hsms = [path.EndPoint],
                FollowCluster = false,
            }
        );
        var made = await _world.CallAsync(
            "CreateCustomKeyStore",
            new JsonObject
            {
                ["CustomKeyStoreName"] = "unfinished",
                ["CloudHsmClusterId"] = Cluster,
                ["TrustAnchorCertificate"] = _world.Hsm.Customer.Pem,
                ["KeyStorePassword"] = "kmspassword",
            }
        );
        var store = made.Ok["CustomKeyStoreId"]!.GetValue<string>();
        Assert.Equal("CONNECTED", (await _world.ConnectAsync(_world.Admin, store))["ConnectionState"]!.GetValue<string>());
        var before = await KeysAsync();
        var create = new JsonObject { ["Origin"] = "AWS_CLOUDHSM", ["CustomKeyStoreId"] = store };
        var kept = (await _world.CallAsync("CreateKey", create)).Ok["KeyMetadata"]!["KeyId"]!.GetValue<string>();

        // The cluster creates a key, and the KMS stops before it gets the reply.
        path.LoseAnswers(alsoOnNewConnections: true);
        var creation = _world.CallAsync("CreateKey", create);
        await path.Lost.WaitAsync(TimeSpan.FromMinutes(1), cancel);
        await Waiting.UntilAsync(async () => await _world.Hsm.MetricAsync("strongroom_keys") == 2);
        await _world.RestartAsync(path.Cut);
        Assert.NotEqual("OK", (await creation).Result);
        Assert.Equal((before + 2, 2), (await KeysAsync(), await _world.Hsm.MetricAsync("strongroom_keys")));

        // The deletion waits until the key store is connected.
        Assert.Equal("OK", (await _world.CallAsync("DisconnectCustomKeyStore", new JsonObject { ["CustomKeyStoreId"] = store })).Result);
        await PassAsync(1);
        Assert.Equal(before + 2, await KeysAsync());
        await _world.ConnectAsync(_world.Admin, store);
        await PassAsync(1);
        Assert.Equal((before + 1, 1), (await KeysAsync(), await _world.Hsm.MetricAsync("strongroom_keys")));
        Assert.Equal("OK", (await _world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = kept, ["Plaintext"] = "aGk=" })).Result);

        async Task<int> KeysAsync() => (await _world.CallAsync("ListKeys")).Ok["Keys"]!.AsArray().Count;
    }

    private async Task PassAsync(int days)
    {
        _world.PassUntil(TimeSpan.FromDays(days));
        await _world.Kms.DoDueAsync(TestContext.Current.CancellationToken);
    }

    private async Task<JsonArray> RotationsAsync(string key) =>
        (await _world.CallAsync("ListKeyRotations", new JsonObject { ["KeyId"] = key })).Ok["Rotations"]!.AsArray();

    private async Task<string> StateAsync(string key) =>
        (await _world.CallAsync("DescribeKey", new JsonObject { ["KeyId"] = key })).Ok["KeyMetadata"]!["KeyState"]!.GetValue<string>();
}
