using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Client;
using Strongroom.Kms.Trail;
using Strongroom.Store.Sqlite;

namespace Strongroom.Kms.Tests;

/// <summary>A withdrawn server changes nothing that other servers read, and serves again with a new identity.</summary>
public sealed class WithdrawnServerTests : IDisposable
{
    private const string Policy = """{"Statement":{"Effect":"Allow","Principal":"*","Action":"kms:*","Resource":"*"}}""";

    // A valid request for each operation that is not read-only. KEY, OTHER and ARN stand for keys, STORE for a key store, GRANT for a grant.
    private static readonly Dictionary<string, string> Writes = new()
    {
        ["CreateKey"] = "{}",
        ["CreateKeyWithId"] = """{"KeyId":"1234abcd-12ab-44cd-86ef-1234567890ab"}""",
        ["SeedKey"] = """{"Entry":"{\"id\":\"late\"}"}""",
        ["EnableKey"] = """{"KeyId":"KEY"}""",
        ["DisableKey"] = """{"KeyId":"KEY"}""",
        ["UpdateKeyDescription"] = """{"KeyId":"KEY","Description":"late"}""",
        ["ScheduleKeyDeletion"] = """{"KeyId":"KEY"}""",
        ["CancelKeyDeletion"] = """{"KeyId":"OTHER"}""",
        ["EnableKeyRotation"] = """{"KeyId":"KEY"}""",
        ["DisableKeyRotation"] = """{"KeyId":"KEY"}""",
        ["RotateKeyOnDemand"] = """{"KeyId":"KEY"}""",
        ["ImportKeyMaterial"] = """{"KeyId":"KEY","ImportToken":"aGk=","EncryptedKeyMaterial":"aGk="}""",
        ["DeleteImportedKeyMaterial"] = """{"KeyId":"KEY"}""",
        ["CreateAlias"] = """{"AliasName":"alias/late","TargetKeyId":"KEY"}""",
        ["UpdateAlias"] = """{"AliasName":"alias/early","TargetKeyId":"KEY"}""",
        ["DeleteAlias"] = """{"AliasName":"alias/early"}""",
        ["PutKeyPolicy"] = $$"""{"KeyId":"KEY","Policy":{{JsonValue.Create(Policy).ToJsonString()}}}""",
        ["ReplaceKeyPolicy"] = """{"KeyId":"KEY"}""",
        ["TagResource"] = """{"KeyId":"KEY","Tags":[{"TagKey":"a","TagValue":"b"}]}""",
        ["UntagResource"] = """{"KeyId":"KEY","TagKeys":["a"]}""",
        ["CreateGrant"] = """{"KeyId":"KEY","GranteePrincipal":"ROOT","Operations":["Encrypt"]}""",
        ["RetireGrant"] = """{"KeyId":"ARN","GrantId":"GRANT"}""",
        ["RevokeGrant"] = """{"KeyId":"KEY","GrantId":"GRANT"}""",
        ["CreateCustomKeyStore"] = """{"CustomKeyStoreName":"late"}""",
        ["UpdateCustomKeyStore"] = """{"CustomKeyStoreId":"STORE","NewCustomKeyStoreName":"late"}""",
        ["ConnectCustomKeyStore"] = """{"CustomKeyStoreId":"STORE"}""",
        ["DisconnectCustomKeyStore"] = """{"CustomKeyStoreId":"STORE"}""",
        ["DeleteCustomKeyStore"] = """{"CustomKeyStoreId":"STORE"}""",
        ["ReplicateKey"] = """{"KeyId":"KEY","ReplicaRegion":"xx-west-1"}""",
        ["UpdatePrimaryRegion"] = """{"KeyId":"KEY","PrimaryRegion":"xx-west-1"}""",
        ["SendKey"] = """{"KeyId":"KEY","Address":"aGk="}""",
        ["ReceiveKey"] = """{"Parcel":"aGk="}""",
        ["CreateKmipClient"] = """{"ClientName":"late","UserName":"withdrawn","KeyId":"KEY","Certificate":"aGk="}""",
        ["RenewKmipClient"] = """{"ClientName":"late","Certificate":"aGk="}""",
        ["RevokeKmipClient"] = """{"ClientName":"late"}""",
        ["CreateKmipKey"] = """{"ClientName":"late","Name":"late"}""",
        ["DestroyKmipObject"] = """{"ObjectId":"late"}""",
        ["RestoreKmipObject"] = """{"ObjectId":"late"}""",
        ["RenameKmipObject"] = """{"ObjectId":"late","Names":[]}""",
        ["RevokeKmipObject"] = """{"ObjectId":"late"}""",
        ["MoveKmipScope"] = """{"Scope":"late","KeyId":"KEY"}""",
        ["RestoreRecords"] = """{"Records":[{"Path":"keys/a/b","Content":"aGk="}]}""",
    };

    private readonly TestFolder _folder = new();

    private string Database => _folder.File("kms.db");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Table_has_every_operation_that_is_not_read_only() =>
        Assert.Equal(Aws.ApiModels.ServiceModel.Kms.Operations.Keys.Where(name => !TrailEvent.IsReadOnly(name)).Order(), Writes.Keys.Order());

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Withdrawn_server_changes_nothing_and_serves_again_with_a_new_identity()
    {
        // A withdrawal beside other servers would replace their metadata key. So this server is alone in its world.
        await using var world = new KmsWorld();
        await world.InitializeAsync();
        await WithdrawOwnServerAsync(world);
        await using var server = await SharedServer.StartAsync(world, "withdrawn", new SqliteStoreKind(), Database);
        await Waiting.UntilAsync(() => server.IsImported);
        var names = await PrepareAsync(world, server);
        var decrypt = new JsonObject
        {
            ["CiphertextBlob"] = await TextAsync(server, "Encrypt", $$"""{"KeyId":"{{names["KEY"]}}","Plaintext":"aGk="}""", "CiphertextBlob"),
        };

        // The work that begins with the server writes the keys' last uses. It must not be under way during the withdrawal.
        await server.Kms.DoDueAsync(TestContext.Current.CancellationToken);
        await server.WithdrawAsync();
        var head = await HeadAsync();

        // The calls begin at once, before the server's own check finds out. Users can't be changed either.
        Assert.Throws<IdentityException>(() => server.AddUser("late"));
        var answers = await Task.WhenAll(
            Writes.Select(async write =>
                (
                    write.Key,
                    Answer: await server.CallAsync(
                        server.Admin,
                        write.Key,
                        Parse(names.Aggregate(write.Value, (text, name) => text.Replace(name.Key, name.Value, StringComparison.Ordinal)))
                    )
                )
            )
        );

        // Without an approval, these two only return the statement to approve.
        Assert.DoesNotContain(answers, one => one.Answer.Status == 200 && one.Key is not ("ReplaceKeyPolicy" or "RestoreRecords"));
        await Waiting.UntilAsync(() => server.Kms.Status == (false, KmsServer.NotEnrolled) && server.Kms.Obstacle == KmsObstacle.NotEnrolled);
        await server.StopAsync();
        Assert.Throws<IdentityException>(() => server.AddUser("later"));
        Assert.Equal(head, await HeadAsync());

        await server.EnrolAsync();
        server.Start();
        await Waiting.UntilAsync(async () => (await server.CallAsync(server.Admin, "Decrypt", decrypt)).Result == "OK");
        Assert.Equal(["withdrawn"], server.Identities.Read().Record.Users.Select(user => user.Name));
        Assert.Equal(200, (await server.CallAsync(server.AddUser("welcome"), "CreateKey", [])).Status);
    }

    private static JsonObject Parse(string text) => JsonNode.Parse(text)!.AsObject();

    private static async Task<string> TextAsync(SharedServer server, string operation, string input, params string[] path) =>
        path.Aggregate((JsonNode)(await server.CallAsync(server.Admin, operation, Parse(input))).Ok, (node, name) => node[name]!).ToString();

    private static async Task WithdrawOwnServerAsync(KmsWorld world)
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var admin = new HsmClient(world.Hsm.Options);
        await admin.LoginAsync(Wire.UserType.So, "admin", "adminpassword"u8.ToArray(), cancel);
        await admin.WithdrawKmsServerAsync("kms-test", cancel);
    }

    private static async Task<Dictionary<string, string>> PrepareAsync(KmsWorld world, SharedServer server)
    {
        const string Cluster = "cluster-withdrawnwi";
        world.Clusters[Cluster] = new(IsActive: true, ["one", "two"], world.Hsm.Customer.Pem, Cluster, world.Hsm.Options);
        var store = new JsonObject
        {
            ["CustomKeyStoreName"] = "early",
            ["CloudHsmClusterId"] = Cluster,
            ["TrustAnchorCertificate"] = world.Hsm.Customer.Pem,
            ["KeyStorePassword"] = "kmspassword",
        };
        var arn = await TextAsync(server, "CreateKey", """{"MultiRegion":true}""", "KeyMetadata", "Arn");
        var other = await TextAsync(server, "CreateKey", "{}", "KeyMetadata", "KeyId");
        var root = $"arn:aws:iam::{server.Identities.Read().Record.Accounts[0]}:root";
        await TextAsync(server, "ScheduleKeyDeletion", $$"""{"KeyId":"{{other}}"}""");
        await TextAsync(server, "CreateAlias", $$"""{"AliasName":"alias/early","TargetKeyId":"{{arn}}"}""");
        return new()
        {
            ["KEY"] = arn.Split('/')[1],
            ["ARN"] = arn,
            ["OTHER"] = other,
            ["ROOT"] = root,
            ["STORE"] = await TextAsync(server, "CreateCustomKeyStore", store.ToJsonString(), "CustomKeyStoreId"),
            ["GRANT"] = await TextAsync(server, "CreateGrant", $$"""{"KeyId":"{{arn}}","GranteePrincipal":"{{root}}","Operations":["Decrypt"]}""", "GrantId"),
        };
    }

    // Every commit changes the head.
    private async Task<byte[]> HeadAsync()
    {
        await using var store = await SqliteStore.OpenAsync(Database, new(), TestContext.Current.CancellationToken);
        return (await store.ReadAsync(new("head", Limit: 1), TestContext.Current.CancellationToken)).Records![0].Value.ToArray();
    }
}
