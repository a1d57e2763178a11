using System.Text.Json.Nodes;
using Strongroom.Aws.ApiModels;

namespace Strongroom.Kms.Tests;

/// <summary>Error codes on which Terraform and scripts decide.</summary>
public sealed class ErrorCodeTests(KmsWorld world)
{
    // The API reference accepts an alias only in these operations, and in the cryptographic ones.
    private static readonly string[] TakeAlias = ["CreateKmipClient", "MoveKmipScope", "DescribeKey", "GetPublicKey"];

    [Fact]
    public async Task Operations_that_manage_a_key_refuse_an_alias()
    {
        var key = await world.KeyAsync();
        var existing = $"alias/{Guid.NewGuid()}";
        Assert.Equal("OK", await AliasAsync("CreateAlias", existing, key));
        string[] cryptographic = ["Encrypt", "Decrypt", "Generate", "Sign", "Verify", "Derive", "Encapsulate", "Decapsulate"];
        var operations = ServiceModel
            .Kms.Operations.Values.Where(operation => operation.Input.Members.ContainsKey("KeyId"))
            .Select(operation => operation.Name)
            .Except([.. TakeAlias, "DescribeKeyAccess", "ReplaceKeyPolicy", "SendKey"])
            .Where(name => !cryptographic.Any(beginning => name.StartsWith(beginning, StringComparison.Ordinal)))
            .ToArray();
        Assert.True(operations.Length > 25);
        foreach (var operation in operations)
        {
            var request = await KeyRequests.MakeAsync(world, operation, key);
            foreach (var alias in (string[])[existing, "alias/missing", $"arn:aws:kms:{KmsWorld.Region}:{world.Account}:{existing}"])
            {
                request["KeyId"] = alias;
                var refused = await world.CallAsync(operation, request);
                Assert.Equal(
                    (operation, "InvalidArnException", "Key Aliases are not supported for this operation."),
                    (operation, refused.Result, refused.Message)
                );
            }
        }
    }

    [Theory]
    [InlineData("CreateAlias", "alias/other", "alias/target", "ValidationException")]
    [InlineData("UpdateAlias", "alias/other", "alias/target", "ValidationException")]
    [InlineData("CreateAlias", "alias/aws/mine", null, "NotAuthorizedException")]
    [InlineData("UpdateAlias", "alias/aws/s3", null, "NotAuthorizedException")]
    [InlineData("DeleteAlias", "alias/aws/s3", null, "NotAuthorizedException")]
    [InlineData("CreateAlias", "alias/a:b", null, "ValidationException")]
    [InlineData("CreateAlias", "alias/a.b", null, "ValidationException")]
    [InlineData("CreateAlias", "alias/", null, "ValidationException")]
    [InlineData("DeleteAlias", "alias/a:b", null, "NotFoundException")] // earlier releases created such aliases
    public async Task Alias_operations_refuse_wrong_names_and_targets(string operation, string alias, string? target, string code) =>
        Assert.Equal(code, await AliasAsync(operation, alias, target ?? await world.KeyAsync()));

    [Theory]
    [InlineData("HMAC_256", "GENERATE_VERIFY_MAC")]
    [InlineData("ECC_NIST_P256", "SIGN_VERIFY")]
    [InlineData("RSA_2048", "ENCRYPT_DECRYPT")]
    public async Task Decryption_with_a_key_of_another_kind_is_refused_as_the_incorrect_key(string spec, string usage)
    {
        var (key, other) = (await world.KeyAsync(), await world.KeyAsync(spec, usage));
        var decrypt = await KeyRequests.MakeAsync(world, "Decrypt", key);
        decrypt["KeyId"] = other;
        Assert.Equal("IncorrectKeyException", (await world.CallAsync("Decrypt", decrypt)).Result);

        var move = await KeyRequests.MakeAsync(world, "ReEncrypt", key);
        move["SourceKeyId"] = other;
        Assert.Equal("IncorrectKeyException", (await world.CallAsync("ReEncrypt", move)).Result);
        (move["SourceKeyId"], move["DestinationKeyId"]) = (key, other);
        Assert.Equal("InvalidKeyUsageException", (await world.CallAsync("ReEncrypt", move)).Result);
    }

    [Theory]
    [InlineData("GetKeyPolicy", "default", "OK")]
    [InlineData("GetKeyPolicy", "other", "NotFoundException")]
    [InlineData("PutKeyPolicy", "other", "ValidationException")]
    [InlineData("PutKeyPolicy", "no-word", "ValidationException")]
    public async Task Only_the_policy_name_default_exists(string operation, string name, string result)
    {
        var request = await KeyRequests.MakeAsync(world, operation, await world.KeyAsync());
        request["PolicyName"] = name;
        Assert.Equal(result, (await world.CallAsync(operation, request)).Result);
    }

    [Theory]
    [InlineData("[]", null)]
    [InlineData("""[{"TagKey":"a","TagValue":"b"}]""", 1)]
    public async Task ReplicateKey_leaves_out_an_empty_list_of_tags(string tags, int? count)
    {
        var key = (await world.CallAsync("CreateKey", new JsonObject { ["MultiRegion"] = true })).Ok["KeyMetadata"]!["KeyId"]!.GetValue<string>();
        var request = await KeyRequests.MakeAsync(world, "ReplicateKey", key);
        request["Tags"] = JsonNode.Parse(tags);
        Assert.Equal(count, (await world.CallAsync("ReplicateKey", request)).Ok["ReplicaTags"]?.AsArray().Count);
    }

    // The request's constraints, and those of the new grant. Null: the request is refused.
    [Theory]
    [InlineData("""{"EQUALS":{"a":"b"},"SUBSET":{"a":"b"}}""", null)]
    [InlineData("""{"EQUALS":{"a":"","b":"","c":"","d":"","e":"","f":"","g":"","h":"","i":""}}""", null)]
    [InlineData("""{"SUBSET":{"a":"LONGx"}}""", null)]
    [InlineData(
        """{"SUBSET":{"a":"LONG","b":"","c":"","d":"","e":"","f":"","g":"","h":""}}""",
        """{"SUBSET":{"a":"LONG","b":"","c":"","d":"","e":"","f":"","g":"","h":""}}"""
    )]
    [InlineData("""{"EQUALS":{},"SUBSET":{"a":"b"}}""", """{"SUBSET":{"a":"b"}}""")]
    [InlineData("""{"EQUALS":{"a":"b"},"SUBSET":{}}""", """{"EQUALS":{"a":"b"}}""")]
    [InlineData("""{"EQUALS":{}}""", """{"EQUALS":{}}""")]
    public async Task Grant_has_at_most_one_constraint_within_the_limits(string sent, string? kept)
    {
        var request = await KeyRequests.MakeAsync(world, "CreateGrant", await world.KeyAsync());
        request["Constraints"] = Constraints(sent);
        Assert.Equal(kept is null ? "ValidationException" : "OK", (await world.CallAsync("CreateGrant", request)).Result);
        var grants = (await world.CallAsync("ListGrants", request)).Ok["Grants"]!.AsArray();
        Assert.Equal(kept is null ? null : Constraints(kept).ToJsonString(), grants.SingleOrDefault()?["Constraints"]!.ToJsonString());
    }

    [Fact]
    public async Task Empty_constraint_does_not_satisfy_a_condition_on_the_constraint_type()
    {
        var user = world.AddUser(
            "strict-grants",
            """{"Statement":{"Effect":"Allow","Action":"kms:*","Resource":"*","Condition":{"StringEquals":{"kms:GrantConstraintType":"EncryptionContextEquals"}}}}"""
        );
        var request = await KeyRequests.MakeAsync(world, "CreateGrant", await world.KeyAsync());
        request["Constraints"] = Constraints("""{"EQUALS":{},"SUBSET":{"a":"b"}}""");
        Assert.Equal("AccessDeniedException", (await world.CallAsync(user, "CreateGrant", request)).Result);
        request["Constraints"] = Constraints("""{"EQUALS":{"a":"b"},"SUBSET":{}}""");
        Assert.Equal("OK", (await world.CallAsync(user, "CreateGrant", request)).Result);
    }

    [Fact]
    public async Task CreateGrant_refuses_a_grant_without_operations()
    {
        var request = await KeyRequests.MakeAsync(world, "CreateGrant", await world.KeyAsync());
        request["Operations"] = new JsonArray();
        Assert.Equal("ValidationException", (await world.CallAsync("CreateGrant", request)).Result);
    }

    [Fact]
    public async Task Lists_refuse_a_marker_that_was_never_issued()
    {
        var marker = (string)(await world.CallAsync("ListAliases", new JsonObject { ["Limit"] = 1 })).Ok["NextMarker"]!;
        Assert.Equal("OK", (await world.CallAsync("ListAliases", new JsonObject { ["Marker"] = marker })).Result);
        Assert.Equal("InvalidMarkerException", (await world.CallAsync("ListAliases", new JsonObject { ["Marker"] = marker[..^4] })).Result);

        var request = new JsonObject
        {
            ["KeyId"] = await world.KeyAsync(),
            ["RetiringPrincipal"] = world.UserArn("admin"),
            ["Marker"] = marker,
        };
        foreach (var operation in ServiceModel.Kms.Operations.Values.Where(one => one.Input.Members.ContainsKey("Marker") && one.Name != "ListAliases"))
        {
            Assert.Equal((operation.Name, "InvalidMarkerException"), (operation.Name, (await world.CallAsync(operation.Name, request)).Result));
        }
    }

    private static JsonNode Constraints(string text) =>
        JsonNode.Parse(
            text.Replace("EQUALS", "EncryptionContextEquals", StringComparison.Ordinal)
                .Replace("SUBSET", "EncryptionContextSubset", StringComparison.Ordinal)
                .Replace("LONG", new string('v', 384), StringComparison.Ordinal)
        )!;

    private async Task<string> AliasAsync(string operation, string alias, string key) =>
        (await world.CallAsync(operation, new JsonObject { ["AliasName"] = alias, ["TargetKeyId"] = key })).Result;
}
