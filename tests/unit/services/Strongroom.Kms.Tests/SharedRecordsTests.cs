using System.Text.Json.Nodes;
using Strongroom.Client;
using Strongroom.Faults;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Store.Etcd;

namespace Strongroom.Kms.Tests;

/// <summary>Two KMS servers, each with an endpoint and users of its own, share their records in etcd.</summary>
[SystemTest(Needs.Etcd)]
public sealed class SharedRecordsTests(KmsWorld world) : IAsyncLifetime
{
    private static readonly TimeSpan RevocationWithin = TimeSpan.FromSeconds(1);
    private readonly List<SharedServer> _servers = [];
    private EtcdServers _etcd = null!;

    public async ValueTask InitializeAsync()
    {
        _etcd = await EtcdServers.StartAsync(1, "--unsafe-no-fsync");
        foreach (var name in (string[])["first", "second"])
        {
            _servers.Add(await SharedServer.StartAsync(world, name, new EtcdStoreKind(), _etcd.Location("shared-kms")));
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers)
        {
            await server.DisposeAsync();
        }

        await _etcd.DisposeAsync();
    }

    [Fact]
    public async Task Changes_on_one_server_apply_on_the_other_and_either_server_may_fail()
    {
        var (first, second) = (_servers[0], _servers[1]);

        // The users of both are known to both.
        await Waiting.UntilAsync(async () =>
            (await second.CallAsync(first.Admin, "ListKeys", [])).Status == 200 && (await first.CallAsync(second.Admin, "ListKeys", [])).Status == 200
        );

        // A key that was just created on one server exists on the other.
        var key = (await first.CallAsync(first.Admin, "CreateKey", [])).Ok["KeyMetadata"]!["KeyId"]!.GetValue<string>();
        var secret = (await second.CallAsync(first.Admin, "Encrypt", new() { ["KeyId"] = key, ["Plaintext"] = "aGVsbG8=" })).Ok[
            "CiphertextBlob"
        ]!.GetValue<string>();
        Assert.Equal("aGVsbG8=", (await first.CallAsync(first.Admin, "Decrypt", new() { ["CiphertextBlob"] = secret })).Ok["Plaintext"]!.GetValue<string>());

        // When one server withdraws access, the other refuses it within a second.
        Assert.Equal(200, (await second.CallAsync(first.Admin, "DisableKey", new() { ["KeyId"] = key })).Status);
        await RealTime.PassAsync(RevocationWithin);
        Assert.Equal("DisabledException", (await first.CallAsync(first.Admin, "Decrypt", new() { ["CiphertextBlob"] = secret })).Code);

        // A user who is deleted on one server is refused by both.
        first.Identities.Change(record => record with { Users = [.. record.Users.Where(user => user.Keys.All(one => one.Id != second.Admin.Id))] });
        await Waiting.UntilAsync(async () => (await second.CallAsync(second.Admin, "ListKeys", [])).Status != 200);

        await first.DisposeAsync();
        _servers.Remove(first);
        Assert.Equal(200, (await second.CallAsync(first.Admin, "EnableKey", new() { ["KeyId"] = key })).Status);
        Assert.Equal("aGVsbG8=", (await second.CallAsync(first.Admin, "Decrypt", new() { ["CiphertextBlob"] = secret })).Ok["Plaintext"]!.GetValue<string>());
    }

    [Fact]
    public async Task A_custom_key_store_that_one_server_connects_is_used_by_all()
    {
        var (first, second) = (_servers[0], _servers[1]);
        await Waiting.UntilAsync(async () => (await second.CallAsync(first.Admin, "ListKeys", [])).Status == 200);
        await using (var admin = new HsmClient(world.Hsm.Options))
        {
            await admin.LoginAsync(Wire.UserType.So, "admin", "adminpassword"u8.ToArray(), TestContext.Current.CancellationToken);
            await admin.CreateUserAsync("kmsuser", Wire.Role.CryptoUser, "kmspassword"u8.ToArray(), TestContext.Current.CancellationToken);
        }

        const string Cluster = "cluster-sharedshare";
        world.Clusters[Cluster] = new CustomerCluster(IsActive: true, ["one", "two"], world.Hsm.Customer.Pem, Cluster, world.Hsm.Options);
        var made = await first.CallAsync(
            first.Admin,
            "CreateCustomKeyStore",
            new()
            {
                ["CustomKeyStoreName"] = "shared",
                ["CloudHsmClusterId"] = Cluster,
                ["TrustAnchorCertificate"] = world.Hsm.Customer.Pem,
                ["KeyStorePassword"] = "kmspassword",
            }
        );
        var store = new JsonObject { ["CustomKeyStoreId"] = made.Ok["CustomKeyStoreId"]!.DeepClone() };
        await ConnectAsync(first);
        var key = (
            await second.CallAsync(
                first.Admin,
                "CreateKey",
                new() { ["Origin"] = "AWS_CLOUDHSM", ["CustomKeyStoreId"] = store["CustomKeyStoreId"]!.DeepClone() }
            )
        ).Ok["KeyMetadata"]!["KeyId"]!;
        var decrypt = new JsonObject
        {
            ["CiphertextBlob"] = (await first.CallAsync(first.Admin, "Encrypt", new() { ["KeyId"] = key.DeepClone(), ["Plaintext"] = "aGk=" })).Ok[
                "CiphertextBlob"
            ]!.DeepClone(),
        };
        Assert.Equal("OK", (await second.CallAsync(first.Admin, "Decrypt", decrypt)).Result);

        // One server disconnects the store, and another one connects it with a new password for kmsuser.
        Assert.Equal("OK", (await second.CallAsync(first.Admin, "DisconnectCustomKeyStore", store)).Result);
        await RealTime.PassAsync(RevocationWithin);
        Assert.Equal("KMSInvalidStateException", (await first.CallAsync(first.Admin, "Decrypt", decrypt)).Result);
        await ConnectAsync(second);
        await Waiting.UntilAsync(async () => (await first.CallAsync(first.Admin, "Decrypt", decrypt)).Result == "OK");
        await second.DisposeAsync();
        _servers.Remove(second);
        Assert.Equal("OK", (await first.CallAsync(first.Admin, "Decrypt", decrypt)).Result);

        async Task ConnectAsync(SharedServer server)
        {
            Assert.Equal("OK", (await server.CallAsync(first.Admin, "ConnectCustomKeyStore", store)).Result);
            await Waiting.UntilAsync(async () =>
                (await server.CallAsync(first.Admin, "DescribeCustomKeyStores", store)).Ok["CustomKeyStores"]![0]!["ConnectionState"]!.GetValue<string>()
                == "CONNECTED"
            );
        }
    }
}
