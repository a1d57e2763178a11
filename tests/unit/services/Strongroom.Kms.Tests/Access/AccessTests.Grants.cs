using System.Text.Json.Nodes;

namespace Strongroom.Kms.Tests.Access;

// What grants allow, and who can create and retire them.
public sealed partial class AccessTests
{
    [Theory]
    [InlineData(null, "blue", true)]
    [InlineData("EncryptionContextSubset", "red", true)]
    [InlineData("EncryptionContextSubset", "blue", false)]
    [InlineData("EncryptionContextEquals", "red", true)]
    [InlineData("EncryptionContextEquals", "blue", false)]
    public async Task Grant_allows_its_operations_to_its_grantee_until_it_is_revoked(string? constraint, string team, bool isAllowed)
    {
        var key = await KeyAsync("Allow", _world.UserArn("admin"), "kms:*");
        var request = new JsonObject
        {
            ["KeyId"] = key,
            ["GranteePrincipal"] = _world.UserArn("nothing"),
            ["Operations"] = new JsonArray("Encrypt"),
            ["Name"] = "once",
        };
        if (constraint is not null)
        {
            // As with AWS, a constraint's names are case-insensitive.
            request["Constraints"] = new JsonObject { [constraint] = new JsonObject { ["Team"] = "red" } };
        }

        Assert.Equal("AccessDeniedException", (await EncryptAsync(_callers["nothing"], key, team)).Result);
        var made = (await _world.CallAsync("CreateGrant", request)).Ok;
        Assert.Equal(isAllowed ? "OK" : "AccessDeniedException", (await EncryptAsync(_callers["nothing"], key, team)).Result);
        Assert.Equal(
            "AccessDeniedException",
            (await _world.CallAsync(_callers["nothing"], "GenerateDataKey", new JsonObject { ["KeyId"] = key, ["KeySpec"] = "AES_256" })).Result
        );
        Assert.Equal("AccessDeniedException", (await EncryptAsync(_callers["denied"], key, team)).Result);

        // The same request with the same name is the same grant.
        Assert.Equal(
            made["GrantId"]!.GetValue<string>(),
            (await _world.CallAsync("CreateGrant", request.DeepClone().AsObject())).Ok["GrantId"]!.GetValue<string>()
        );
        Assert.Single((await _world.CallAsync("ListGrants", new JsonObject { ["KeyId"] = key })).Ok["Grants"]!.AsArray());
        Assert.Equal("OK", (await _world.CallAsync("RevokeGrant", new JsonObject { ["KeyId"] = key, ["GrantId"] = made["GrantId"]!.DeepClone() })).Result);
        Assert.Equal("AccessDeniedException", (await EncryptAsync(_callers["nothing"], key, team)).Result);
    }

    [Theory]
    [InlineData("of a revoked grant", "OK")]
    [InlineData("of another region", "OK")]
    [InlineData("malformed", "InvalidGrantTokenException")]
    public async Task Unneeded_grant_token_fails_a_call_only_when_malformed(string kind, string result)
    {
        var key = await KeyAsync("Allow", _world.UserArn("admin"), "kms:*");
        var made = (await GrantAsync(_world.Admin, key, "nothing", "Encrypt")).Ok;
        Assert.Equal("OK", (await _world.CallAsync("RevokeGrant", new JsonObject { ["KeyId"] = key, ["GrantId"] = made["GrantId"]!.DeepClone() })).Result);
        var token = kind switch
        {
            "of a revoked grant" => made["GrantToken"]!.GetValue<string>(),
            "of another region" => Convert.ToBase64String("grants/yy-north-1/key/id"u8),
            _ => "nonsense",
        };
        var request = new JsonObject
        {
            ["KeyId"] = key,
            ["Plaintext"] = "aGk=",
            ["GrantTokens"] = new JsonArray(token),
        };

        Assert.Equal(result, (await _world.CallAsync("Encrypt", request)).Result);
        Assert.NotEqual("OK", (await _world.CallAsync(_callers["nothing"], "Encrypt", request.DeepClone().AsObject())).Result);
    }

    [Fact]
    public async Task Grantee_cannot_delegate_more_than_the_grant_allows()
    {
        var key = await KeyAsync("Allow", _world.UserArn("admin"), "kms:*");
        await GrantAsync(_world.Admin, key, "nothing", "CreateGrant", "Encrypt");
        Assert.Equal("OK", (await GrantAsync(_callers["nothing"], key, "denied", "Encrypt")).Result);
        Assert.Equal("AccessDeniedException", (await GrantAsync(_callers["nothing"], key, "denied", "Encrypt", "Decrypt")).Result);
    }

    [Fact]
    public async Task Grantee_cannot_delegate_operations_that_it_may_not_use()
    {
        // The grant is for the whole account, whose own policies decide: this user may not decrypt.
        var key = await KeyAsync("Allow", _world.UserArn("admin"), "kms:*");
        var request = new JsonObject
        {
            ["KeyId"] = key,
            ["GranteePrincipal"] = $"arn:aws:iam::{_world.Account}:root",
            ["Operations"] = new JsonArray("CreateGrant", "Encrypt", "Decrypt"),
        };
        Assert.Equal("OK", (await _world.CallAsync("CreateGrant", request)).Result);
        var delegating = _world.AddUser("delegating", """{"Statement":{"Effect":"Allow","Action":["kms:CreateGrant","kms:Encrypt"],"Resource":"*"}}""");
        Assert.Equal("OK", (await GrantAsync(delegating, key, "nothing", "Encrypt")).Result);
        Assert.Equal("AccessDeniedException", (await GrantAsync(delegating, key, "delegating", "Decrypt")).Result);

        // A denial also applies to a caller who has a grant.
        await GrantAsync(_world.Admin, key, "denied", "CreateGrant", "Encrypt", "Decrypt");
        Assert.Equal("OK", (await GrantAsync(_callers["denied"], key, "nothing", "Decrypt")).Result);
        Assert.Equal("AccessDeniedException", (await GrantAsync(_callers["denied"], key, "nothing", "Encrypt")).Result);
    }

    [Fact]
    public async Task Concurrent_identical_requests_create_one_grant()
    {
        for (var turn = 0; turn < 5; turn++)
        {
            var key = await _world.KeyAsync();
            var made = await Task.WhenAll(
                Enumerable
                    .Range(0, 12)
                    .Select(_ =>
                        _world.CallAsync(
                            "CreateGrant",
                            new JsonObject
                            {
                                ["KeyId"] = key,
                                ["GranteePrincipal"] = _world.UserArn("nothing"),
                                ["Operations"] = new JsonArray("Encrypt"),
                                ["Name"] = "once",
                            }
                        )
                    )
            );
            Assert.Single(made.Select(answer => answer.Ok["GrantId"]!.GetValue<string>()).Distinct());
            Assert.Single((await _world.CallAsync("ListGrants", new JsonObject { ["KeyId"] = key })).Ok["Grants"]!.AsArray());
        }
    }

    [Fact]
    public async Task Grant_can_be_retired_by_the_principals_that_it_names()
    {
        var key = await KeyAsync("Allow", _world.UserArn("admin"), "kms:*");
        var grant = (
            await _world.CallAsync(
                "CreateGrant",
                new JsonObject
                {
                    ["KeyId"] = key,
                    ["GranteePrincipal"] = _world.UserArn("denied"),
                    ["RetiringPrincipal"] = _world.UserArn("nothing"),
                    ["Operations"] = new JsonArray("Encrypt"),
                }
            )
        ).Ok;
        var listed = (await _world.CallAsync("ListRetirableGrants", new JsonObject { ["RetiringPrincipal"] = _world.UserArn("nothing") })).Ok[
            "Grants"
        ]!.AsArray();
        Assert.Contains(listed, one => one!["GrantId"]!.GetValue<string>() == grant["GrantId"]!.GetValue<string>());
        var request = new JsonObject { ["GrantToken"] = grant["GrantToken"]!.DeepClone() };
        Assert.Equal("AccessDeniedException", (await _world.CallAsync(_callers["denied"], "RetireGrant", request.DeepClone().AsObject())).Result);
        Assert.Equal(
            "InvalidGrantTokenException",
            (await _world.CallAsync(_callers["nothing"], "RetireGrant", request.DeepClone().AsObject(), "yy-north-1")).Result
        );
        Assert.Equal("OK", (await _world.CallAsync(_callers["nothing"], "RetireGrant", request.DeepClone().AsObject())).Result);
        Assert.Equal("InvalidGrantTokenException", (await _world.CallAsync(_callers["nothing"], "RetireGrant", request)).Result);
    }
}
