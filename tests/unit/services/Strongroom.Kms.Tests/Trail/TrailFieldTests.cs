using System.Text.Json.Nodes;

namespace Strongroom.Kms.Tests.Trail;

/// <summary>The members of CloudTrail's events on which auditors join.</summary>
public sealed class TrailFieldTests(KmsWorld world)
{
    [Fact]
    public async Task Event_of_a_user_has_its_access_key_name_and_program()
    {
        var key = await world.KeyAsync();
        Assert.Equal("OK", (await world.CallAsync("Encrypt", Encrypt(key))).Result);
        var logged = EventOf("Encrypt", key);
        Assert.Equal(
            (world.Admin.Id, "admin", "tests/1.0", "SYMMETRIC_DEFAULT"),
            (
                (string?)logged["userIdentity"]!["accessKeyId"],
                (string?)logged["userIdentity"]!["userName"],
                (string?)logged["userAgent"],
                (string?)logged["requestParameters"]!["encryptionAlgorithm"]
            )
        );
        Assert.True(logged.AsObject().TryGetPropertyValue("responseElements", out var response) && response is null);
    }

    [Fact]
    public async Task Event_of_a_session_has_its_own_access_key_and_the_name_of_its_role()
    {
        var (key, session) = (await world.KeyAsync(), await world.AddRoleAsync("audited", null));
        Assert.Equal("AccessDeniedException", (await world.CallAsync(session, "Encrypt", Encrypt(key))).Result);
        var caller = EventOf("Encrypt", key)["userIdentity"]!;
        Assert.Equal((session.Id, "audited"), ((string?)caller["accessKeyId"], (string?)caller["sessionContext"]!["sessionIssuer"]!["userName"]));
    }

    [Fact]
    public async Task Event_has_the_account_of_the_key_when_another_account_calls()
    {
        var key = await world.KeyAsync();
        Assert.Equal("AccessDeniedException", (await world.CallAsync(world.Stranger, "Encrypt", Encrypt(world.Arn(key)))).Result);
        var logged = EventOf("Encrypt", key);
        Assert.Equal((world.OtherAccount, world.Account), ((string?)logged["userIdentity"]!["accountId"], (string?)logged["resources"]![0]!["accountId"]));
    }

    [Fact]
    public async Task Event_of_a_change_has_the_response()
    {
        var key = await world.KeyAsync();
        var grant = (await world.CallAsync("CreateGrant", await KeyRequests.MakeAsync(world, "CreateGrant", key))).Ok;
        Assert.Equal("OK", (await world.CallAsync("DisableKey", new JsonObject { ["KeyId"] = key })).Result);
        Assert.Equal(world.Arn(key), (string?)EventOf("CreateKey", key)["responseElements"]!["keyMetadata"]!["arn"]);
        Assert.Equal($$"""{"grantId":"{{grant["GrantId"]}}","keyId":"{{world.Arn(key)}}"}""", EventOf("CreateGrant", key)["responseElements"]!.ToJsonString());
        Assert.Equal(world.Arn(key), (string?)EventOf("DisableKey", key)["responseElements"]!["keyId"]);
    }

    [Fact]
    public async Task Rotation_is_logged_and_listed_with_the_ARN_of_its_key()
    {
        var named = new JsonObject { ["KeyId"] = await world.KeyAsync() };
        var key = (string)named["KeyId"]!;
        Assert.Equal("OK", (await world.CallAsync("RotateKeyOnDemand", named)).Result);
        var rotation = (await world.CallAsync("ListKeyRotations", named)).Ok["Rotations"]![0]!;
        var details = EventOf("RotateKey", key)["serviceEventDetails"]!;
        Assert.Equal(world.Arn(key), (string?)rotation["KeyId"]);
        Assert.Equal(("ON_DEMAND", (string?)rotation["KeyMaterialId"]), ((string?)details["rotationType"], (string?)details["currentKeyMaterialId"]));
    }

    [Theory]
    [InlineData("Encrypt", "Plaintext")]
    [InlineData("Encrypt", "EncryptionContext")]
    [InlineData("Decrypt", "EncryptionContext")]
    [InlineData("Decrypt", "EncryptionAlgorithm")]
    [InlineData("Decrypt", "KeyId")]
    public async Task Refused_call_has_the_key_of_its_alias_or_ciphertext(string operation, string wrong)
    {
        var key = await world.KeyAsync();
        Assert.Equal("OK", (await world.CallAsync("CreateAlias", new JsonObject { ["AliasName"] = $"alias/{key}", ["TargetKeyId"] = key })).Result);
        var blob = (string?)(await world.CallAsync("Encrypt", Encrypt(key))).Ok["CiphertextBlob"];
        var input = operation == "Encrypt" ? Encrypt($"alias/{key}") : new JsonObject { ["CiphertextBlob"] = blob };
        input[wrong] = wrong switch
        {
            "EncryptionContext" => new JsonObject { ["large"] = new string('x', 100_000) },
            "KeyId" => (JsonNode)await world.KeyAsync(),
            _ => new string('x', 8000),
        };

        await world.CallAsync(operation, input);

        var logged = Assert.Single(world.EventsOf(key), one => one["errorCode"] is not null);
        Assert.Contains(logged["resources"]!.AsArray(), one => (string?)one!["ARN"] == world.Arn(key));
    }

    private static JsonObject Encrypt(string key) => new() { ["KeyId"] = key, ["Plaintext"] = "aGk=" };

    private JsonNode EventOf(string name, string key) => Assert.Single(world.EventsOf(key), logged => (string?)logged["eventName"] == name);
}
