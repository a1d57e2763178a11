using System.Text;
using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.Kms.Tests.MultiRegion;

/// <summary>SendKey and ReceiveKey: a multi-Region key in a region that another deployment serves, with other HSMs.</summary>
[SystemTest(Needs.Processes)]
public sealed class PartnerTests(KmsWorld here, PartnerTests.Partner partner) : IClassFixture<PartnerTests.Partner>
{
    private const string There = "yy-west-1",
        Elsewhere = "yy-east-1";
    private readonly KmsWorld _there = partner.World;

    [Fact]
    public async Task Both_deployments_decrypt_the_ciphertexts_of_either()
    {
        var key = await KeyAsync();
        var before = await EncryptAsync(here, key, KmsWorld.Region);
        var first = await SendAsync(key);
        var received = (await ReceiveAsync(first)).Ok["KeyMetadata"]!;
        Assert.Equal(
            (_there.Arn(key, There), "Enabled", "REPLICA"),
            (Text(received["Arn"]), Text(received["KeyState"]), Text(received["MultiRegionConfiguration"]!["MultiRegionKeyType"]))
        );
        Assert.Equal(here.Arn(key), Text(received["MultiRegionConfiguration"]!["PrimaryKey"]!["Arn"]));
        Assert.Equal("OK", await DecryptAsync(_there, before, There));
        Assert.Equal("OK", await DecryptAsync(here, await EncryptAsync(_there, key, There), KmsWorld.Region));

        // The key is rotated in its primary's region, and is then sent again.
        Assert.Equal("UnsupportedOperationException", (await _there.CallAsync("RotateKeyOnDemand", Named(key), There)).Result);
        Assert.Equal("OK", (await here.CallAsync("RotateKeyOnDemand", Named(key))).Result);
        var after = await EncryptAsync(here, key, KmsWorld.Region);
        Assert.Equal("InvalidCiphertextException", await DecryptAsync(_there, after, There));
        Assert.Equal("OK", (await ReceiveAsync(await SendAsync(key))).Result);
        Assert.Equal("OK", await DecryptAsync(_there, after, There));
        Assert.Equal("OK", await DecryptAsync(_there, before, There));
        Assert.Equal("KMSInvalidStateException", (await ReceiveAsync(first)).Result);
    }

    [Fact]
    public async Task Deleting_the_last_region_of_a_key_in_one_deployment_keeps_the_key_in_the_other()
    {
        var key = await KeyAsync();
        var parcel = await SendAsync(key);
        Assert.Equal("OK", (await ReceiveAsync(parcel)).Result);
        var second = (await ReceiveAsync(parcel, region: Elsewhere)).Ok["KeyMetadata"]!["MultiRegionConfiguration"]!["ReplicaKeys"]!
            .AsArray()
            .Select(replica => Text(replica!["Region"]));
        Assert.Equal([Elsewhere, There], second);

        await DeleteAsync(There);
        Assert.Equal("OK", (await ReceiveAsync(parcel, region: Elsewhere)).Result);
        _there.Clock.Suspend(TimeSpan.FromDays(8));
        await _there.Kms.DoDueAsync(TestContext.Current.CancellationToken);
        Assert.Equal("NotFoundException", (await _there.CallAsync("DescribeKey", Named(key), There)).Result);
        await DeleteAsync(Elsewhere);
        Assert.Equal("KMSInvalidStateException", (await ReceiveAsync(parcel)).Result);
        await EncryptAsync(here, key, KmsWorld.Region);

        async Task DeleteAsync(string region) =>
            Assert.Equal("OK", (await _there.CallAsync("ScheduleKeyDeletion", new JsonObject { ["KeyId"] = key, ["PendingWindowInDays"] = 7 }, region)).Result);
    }

    [Fact]
    public async Task When_the_other_deployment_is_lost_a_replica_becomes_the_primary()
    {
        var key = await KeyAsync();
        var parcel = await SendAsync(key);
        Assert.Equal("OK", (await ReceiveAsync(parcel)).Result);
        Assert.Equal("OK", (await ReceiveAsync(parcel, region: Elsewhere)).Result);
        var move = new JsonObject { ["KeyId"] = key, ["PrimaryRegion"] = There };
        Assert.Equal(
            "NotFoundException",
            (await _there.CallAsync("UpdatePrimaryRegion", new JsonObject { ["KeyId"] = key, ["PrimaryRegion"] = "yy-north-1" }, There)).Result
        );
        Assert.Equal("OK", (await _there.CallAsync("UpdatePrimaryRegion", move, Elsewhere)).Result);
        Assert.Equal("OK", (await _there.CallAsync("RotateKeyOnDemand", Named(key), There)).Result);
        Assert.Equal("OK", await DecryptAsync(_there, await EncryptAsync(_there, key, There), Elsewhere));
        var regions = (await _there.CallAsync("DescribeKey", Named(key), Elsewhere)).Ok["KeyMetadata"]!["MultiRegionConfiguration"]!;
        Assert.Equal(
            (_there.Arn(key, There), Elsewhere),
            (Text(regions["PrimaryKey"]!["Arn"]), Text(Assert.Single(regions["ReplicaKeys"]!.AsArray())!["Region"]))
        );

        // From now on they are two keys.
        Assert.Equal("UnsupportedOperationException", (await _there.CallAsync("UpdatePrimaryRegion", move, Elsewhere)).Result);
        Assert.Equal("AlreadyExistsException", (await ReceiveAsync(parcel, region: Elsewhere)).Result);
    }

    [Fact]
    public async Task Sending_needs_ReplicateKey_and_receiving_needs_CreateKey()
    {
        var key = await KeyAsync();
        var parcel = await SendAsync(key);
        var address = await AddressAsync();
        var (creator, replicator) = (
            here.AddUser("partner-creator", Allowing("kms:CreateKey")),
            here.AddUser("partner-replicator", Allowing("kms:ReplicateKey"))
        );
        Assert.Equal("AccessDeniedException", (await here.CallAsync(creator, "SendKey", Addressed(key, address))).Result);
        Assert.Equal("OK", (await here.CallAsync(replicator, "SendKey", Addressed(key, address))).Result);
        Assert.Equal("AccessDeniedException", (await ReceiveAsync(parcel, _there.AddUser("partner-replicator", Allowing("kms:ReplicateKey")))).Result);
        var receiver = _there.AddUser("partner-creator", Allowing("kms:CreateKey"));
        Assert.Equal("OK", (await ReceiveAsync(parcel, receiver)).Result);
        Assert.Equal("AccessDeniedException", (await ReceiveAsync(parcel, receiver)).Result); // changes a key that is there

        // The same key in another account would be another key.
        Assert.Equal("AlreadyExistsException", (await ReceiveAsync(await SendAsync(key, _there.OtherAccount), _there.Stranger, Elsewhere)).Result);
    }

    [Fact]
    public async Task Only_the_account_that_a_parcel_names_can_receive_it()
    {
        var (unnamed, named) = (await SendAsync(await KeyAsync()), await SendAsync(await KeyAsync(), _there.OtherAccount));
        var refused = await ReceiveAsync(unnamed, _there.Stranger);
        Assert.Equal("AccessDeniedException", refused.Result);
        Assert.Contains(_there.Account, refused.Message, StringComparison.Ordinal);
        Assert.Equal("OK", (await ReceiveAsync(unnamed)).Result);
        Assert.Equal("AccessDeniedException", (await ReceiveAsync(named)).Result);
        Assert.Equal("OK", (await ReceiveAsync(named, _there.Stranger)).Result);
    }

    [Fact]
    public async Task Keys_that_cannot_be_sent_are_refused()
    {
        var address = await AddressAsync();
        Assert.Equal("UnsupportedOperationException", (await here.CallAsync("SendKey", Addressed(await here.KeyAsync(), address))).Result);
        var imported = await here.KeyAsync(more: new JsonObject { ["Origin"] = "EXTERNAL", ["MultiRegion"] = true });
        Assert.Equal("KMSInvalidStateException", (await here.CallAsync("SendKey", Addressed(imported, address))).Result);
        var key = await KeyAsync();
        Assert.Contains("key address", (await here.CallAsync("SendKey", Addressed(key, "AAAA"))).Message, StringComparison.Ordinal);
        Assert.Equal("ValidationException", (await ReceiveAsync("AAAA")).Result);

        // The key can't be received in the region of its primary.
        Assert.Equal("UnsupportedOperationException", (await ReceiveAsync(await SendAsync(key), region: KmsWorld.Region)).Result);
    }

    [Fact]
    public async Task A_replica_does_not_become_a_second_primary()
    {
        var key = await KeyAsync();
        Assert.Equal("OK", (await ReceiveAsync(await SendAsync(key))).Result);
        Assert.Equal("OK", (await here.CallAsync("ReplicateKey", new JsonObject { ["KeyId"] = key, ["ReplicaRegion"] = There })).Result);
        Assert.Equal("OK", (await here.CallAsync("UpdatePrimaryRegion", new JsonObject { ["KeyId"] = key, ["PrimaryRegion"] = There })).Result);
        var refused = await ReceiveAsync(await SendAsync(key), region: Elsewhere);
        Assert.Equal("KMSInvalidStateException", refused.Result);
        Assert.Contains(_there.Arn(key, There), refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Partner_KMS_cannot_change_the_properties_of_a_local_key()
    {
        await using var server = new HsmClient(here.ServerOptions);
        var key = $"mrk-{Guid.NewGuid():N}";
        var made = await server.CallAsync<MakeKeyTokenRequest, MakeKeyTokenReply>(
            new(Guid.NewGuid().ToString(), key, "SYMMETRIC_DEFAULT", "ENCRYPT_DECRYPT"),
            TestContext.Current.CancellationToken
        );
        var record = JsonNode.Parse(
            """
            {
              "format": 1, "account": "", "region": "", "id": "", "created": "2026-01-01T00:00:00Z", "spec": "RSA_2048", "usage": "SIGN_VERIFY", "policy": "", "primary_region": "xx-central-1",
              "origin": "AWS_CLOUDHSM", "store": "cks-1", "service": "s3", "deletion_wait": 7, "is_disabled": true,
              "materials": [ { "id": "", "token": "", "public_key": "", "is_pending": true, "valid_to": "2026-01-01T00:00:00Z" } ]
            }
            """
        )!;
        var received = (await ReceiveAsync(await SealAsync(record))).Ok["KeyMetadata"]!;
        Assert.Equal(
            ("Enabled", "AWS_KMS", "CUSTOMER", "SYMMETRIC_DEFAULT"),
            (Text(received["KeyState"]), Text(received["Origin"]), Text(received["KeyManager"]), Text(received["KeySpec"]))
        );
        Assert.Null(received["CustomKeyStoreId"]);
        record["format"] = 2;
        Assert.Contains("newer version", (await ReceiveAsync(await SealAsync(record))).Message, StringComparison.Ordinal);

        async Task<string> SealAsync(JsonNode details) =>
            Convert.ToBase64String(
                (
                    await server.CallAsync<SendKeyTokensRequest, SendKeyTokensReply>(
                        new(
                            Guid.NewGuid().ToString(),
                            key,
                            [new WireSealedToken(made.Token)],
                            Encoding.UTF8.GetBytes(details.ToJsonString()),
                            Convert.FromBase64String(await AddressAsync())
                        ),
                        TestContext.Current.CancellationToken
                    )
                )
                    .Parcel
                    .Span
            );
    }

    /// <summary>The other deployment. Admins of both have enrolled each other's HSMs.</summary>
    public sealed class Partner(KmsWorld here) : IAsyncLifetime
    {
        public KmsWorld World { get; } = new();

        public async ValueTask InitializeAsync()
        {
            await World.InitializeAsync();
            await using var one = await AdminAsync(here);
            await using var other = await AdminAsync(World);
            await one.EnrolKeyPartnerAsync("there", (await other.MakeKeyAddressAsync()).Address);
            await other.EnrolKeyPartnerAsync("here", (await one.MakeKeyAddressAsync()).Address);
        }

        public ValueTask DisposeAsync() => World.DisposeAsync();
    }

    private static string Allowing(string action) => $$"""{"Statement":{"Effect":"Allow","Action":"{{action}}","Resource":"*"} }""";

    private static string Text(JsonNode? node) => node!.GetValue<string>();

    private static JsonObject Named(string key) => new() { ["KeyId"] = key };

    private static JsonObject Addressed(string key, string address) => new() { ["KeyId"] = key, ["Address"] = address };

    private static async Task<HsmClient> AdminAsync(KmsWorld world)
    {
        var admin = new HsmClient(world.Hsm.Options);
        await admin.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray());
        return admin;
    }

    private static async Task<string> EncryptAsync(KmsWorld world, string key, string region) =>
        Text((await world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = key, ["Plaintext"] = "aGVsbG8=" }, region)).Ok["CiphertextBlob"]);

    private static async Task<string> DecryptAsync(KmsWorld world, string ciphertext, string region) =>
        (await world.CallAsync("Decrypt", new JsonObject { ["CiphertextBlob"] = ciphertext }, region)).Result;

    private Task<string> KeyAsync() => here.KeyAsync(more: new JsonObject { ["MultiRegion"] = true });

    private async Task<string> AddressAsync()
    {
        await using var admin = await AdminAsync(_there);
        return Convert.ToBase64String((await admin.MakeKeyAddressAsync()).Address.Span);
    }

    private async Task<string> SendAsync(string key, string? account = null)
    {
        var request = Addressed(key, await AddressAsync());
        if (account is not null)
        {
            request["Account"] = account;
        }

        return Text((await here.CallAsync("SendKey", request)).Ok["Parcel"]);
    }

    private Task<Answer> ReceiveAsync(string parcel, AccessKey? who = null, string region = There) =>
        _there.CallAsync(who ?? _there.Admin, "ReceiveKey", new JsonObject { ["Parcel"] = parcel }, region);
}
