using System.Text.Json.Nodes;
using Strongroom.Aws;

namespace Strongroom.Kms.Tests.Access;

/// <summary>ListKeyAccess before a user or role is deleted, and the policies that name it afterwards. Each test has its own region.</summary>
public sealed class PrincipalAccessReportTests(KmsWorld world)
{
    [Fact]
    public async Task List_has_the_keys_that_name_a_user_or_that_it_can_use()
    {
        const string Region = "pa-west-1";
        const string ByTag = """{"Statement":{"Effect":"Allow","Action":"kms:Encrypt","Resource":"*","Condition":{"Null":{"aws:ResourceTag/open":"false"}}}}""";
        var user = world.UserArn("listed");
        world.AddUser("listed", ByTag);
        var (named, denied) = (await CreateAsync(Region, PolicyFor(user)), await CreateAsync(Region, PolicyFor(user, "Deny")));
        var (granted, tagged, _) = (await CreateAsync(Region), await CreateAsync(Region), await CreateAsync(Region));
        await CallAsync(
            Region,
            "CreateGrant",
            new()
            {
                ["KeyId"] = granted,
                ["GranteePrincipal"] = user,
                ["Operations"] = new JsonArray("DescribeKey"),
            }
        );
        await CallAsync(Region, "TagResource", new() { ["KeyId"] = tagged, ["Tags"] = JsonNode.Parse("""[{"TagKey":"open","TagValue":"a"}]""") });

        string[] expected = [$"{named} true false Decrypt", $"{denied} true false ", $"{granted} false true DescribeKey", $"{tagged} false false Encrypt"];
        Assert.Equal(expected.Order(StringComparer.Ordinal), (await ListAsync(Region, "User", "listed")).Order(StringComparer.Ordinal));
        Assert.Equal("NotFoundException", (await world.CallAsync("ListKeyAccess", Request("Role", "listed"), Region)).Result);
    }

    [Fact]
    public async Task List_of_a_role_has_the_keys_of_its_sessions()
    {
        const string Region = "pa-west-2";
        await world.AddRoleAsync("listed-role", null);
        var key = await CreateAsync(Region, PolicyFor($"arn:aws:sts::{world.Account}:assumed-role/listed-role/carol"));
        Assert.Equal([$"{key} true false Decrypt"], await ListAsync(Region, "Role", "listed-role"));
    }

    [Theory]
    [InlineData("pa-east-1", "kms:*", "AccessDeniedException")]
    [InlineData("pa-east-2", "iam:* kms:GetKeyPolicy kms:ListGrants", "AccessDeniedException")]
    [InlineData("pa-east-3", "iam:* kms:ListKeys kms:ListGrants", "0 shown, 1 hidden")]
    [InlineData("pa-east-4", "iam:* kms:ListKeys kms:GetKeyPolicy", "0 shown, 1 hidden")]
    [InlineData("pa-east-5", "iam:* kms:ListKeys kms:GetKeyPolicy kms:ListGrants", "1 shown, 0 hidden")]
    public async Task List_shows_only_keys_whose_policy_and_grants_the_caller_may_read(string region, string actions, string result)
    {
        await CreateAsync(region);
        var asker = world.AddUser(
            region,
            $$"""{"Statement":{"Effect":"Allow","Action":["{{actions.Replace(" ", "\",\"", StringComparison.Ordinal)}}"],"Resource":"*"} }"""
        );
        var answer = await world.CallAsync(asker, "ListKeyAccess", Request("User", "admin"), region);
        Assert.Equal(result, answer.Result == "OK" ? $"{answer.Ok["Keys"]!.AsArray().Count} shown, {answer.Ok["Hidden"]} hidden" : answer.Result);
    }

    [Fact]
    public async Task Policy_that_names_a_deleted_user_can_be_saved_and_admits_no_namesake()
    {
        const string Region = "pa-west-3";
        world.AddUser("departed", null);
        var (key, other) = (await CreateAsync(Region, PolicyFor(world.UserArn("departed"))), await CreateAsync(Region));
        world.DeleteUser("departed");
        world.AddUser("departed", null);
        var policy = (await CallAsync(Region, "GetKeyPolicy", new() { ["KeyId"] = key })).Text("Policy");
        foreach (var arn in new[] { world.UserArn("departed"), null, null })
        {
            var report = await CallAsync(Region, "DescribeKeyAccess", new() { ["KeyId"] = key });
            var deleted = Assert.Single(report["DeletedPrincipals"]!.AsArray())!.AsObject();
            Assert.Equal((arn, policy), (deleted.OptionalText("Arn"), PolicyFor(deleted.Text("UniqueId"))));
            Assert.Empty(report["OtherAccounts"]!.AsArray());
            Assert.Empty(await ListAsync(Region, "User", "departed"));
            await CallAsync(Region, "PutKeyPolicy", new() { ["KeyId"] = key, ["Policy"] = policy });
        }

        Assert.Equal(
            "MalformedPolicyDocumentException",
            (await world.CallAsync("PutKeyPolicy", new() { ["KeyId"] = other, ["Policy"] = policy }, Region)).Result
        );
    }

    private static JsonObject Request(string type, string name) => new() { ["PrincipalType"] = type, ["PrincipalName"] = name };

    private string PolicyFor(string principal, string effect = "Allow") =>
        $$"""
            {"Statement":[{"Effect":"Allow","Principal":{"AWS":"arn:aws:iam::{{world.Account}}:root"},"Action":"kms:*","Resource":"*"},
            {"Effect":"{{effect}}","Principal":{"AWS":"{{principal}}"},"Action":"kms:Decrypt","Resource":"*"}]}
            """;

    private async Task<IEnumerable<string>> ListAsync(string region, string type, string name) =>
        from key in (await CallAsync(region, "ListKeyAccess", Request(type, name)))["Keys"]!.AsArray()
        let actions = key!["Access"]!.AsArray().SelectMany(entry => entry!.AsObject().Texts("Actions"))
        select $"{key["KeyArn"]} {key["IsInPolicy"]} {key["IsInGrant"]} {string.Join(' ', actions)}";

    private async Task<string> CreateAsync(string region, string? policy = null) =>
        $"{(await CallAsync(region, "CreateKey", Members.Compact(new() { ["Policy"] = policy })))["KeyMetadata"]!["Arn"]}";

    private async Task<JsonObject> CallAsync(string region, string operation, JsonObject input) => (await world.CallAsync(operation, input, region)).Ok;
}
