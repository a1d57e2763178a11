using System.Text.Json.Nodes;

namespace Strongroom.Kms.Tests.Grants;

/// <summary>Grants that would allow something other than they say, and other accounts that ask about a grant.</summary>
public sealed class RefusedGrantTests(KmsWorld world)
{
    [Theory]
    [InlineData("GranteePrincipal", "\"arn:aws:iam::111122223333:user/unknown\"", "is not the ARN of a user")]
    [InlineData("RetiringPrincipal", "\"arn:aws:iam::111122223333:root\"", "is not the ARN of a user")]
    [InlineData("GranteeServicePrincipal", "\"s3.amazonaws.com\"", "Service principals are not supported")]
    [InlineData("Operations", """["Decrypt"]""", "Grant operation Decrypt is not supported")]
    [InlineData("Constraints", """{"EncryptionContextEquals":{"a":"b"}}""", "Only grants for symmetric keys")]
    [InlineData("Constraints", """{"SourceArn":"arn:aws:rds:eu-west-1:111122223333:db:shop"}""", "SourceArn is not supported")]
    public async Task Grant_that_cannot_be_enforced_is_not_created(string member, string value, string cause)
    {
        var key = await world.KeyAsync("ECC_NIST_P256", "SIGN_VERIFY");
        var grant = Grant(key, "Sign");
        grant[member] = JsonNode.Parse(value);

        Assert.Contains(cause, (await world.CallAsync("CreateGrant", grant)).Message, StringComparison.Ordinal);
        Assert.Empty(await GrantsAsync(key));
    }

    [Fact]
    public async Task Another_account_neither_lists_nor_retires_a_grant()
    {
        var key = await world.KeyAsync();
        var grant = Grant(key, "Decrypt");
        grant["RetiringPrincipal"] = world.UserArn("admin");
        var created = (await world.CallAsync("CreateGrant", grant)).Ok;
        (string Operation, JsonObject Input)[] calls =
        [
            ("ListRetirableGrants", new() { ["RetiringPrincipal"] = world.UserArn("admin") }),
            ("RetireGrant", new() { ["GrantToken"] = created["GrantToken"]!.DeepClone() }),
            ("RetireGrant", new() { ["KeyId"] = world.Arn(key), ["GrantId"] = created["GrantId"]!.DeepClone() }),
        ];
        foreach (var (operation, input) in calls)
        {
            Assert.Equal("AccessDeniedException", (await world.CallAsync(world.Stranger, operation, input)).Result);
        }

        Assert.Single(await GrantsAsync(key));
    }

    private JsonObject Grant(string key, string operation) =>
        new()
        {
            ["KeyId"] = key,
            ["GranteePrincipal"] = world.UserArn("admin"),
            ["Operations"] = new JsonArray(operation),
        };

    private async Task<JsonArray> GrantsAsync(string key) => (await world.CallAsync("ListGrants", new() { ["KeyId"] = key })).Ok["Grants"]!.AsArray();
}
