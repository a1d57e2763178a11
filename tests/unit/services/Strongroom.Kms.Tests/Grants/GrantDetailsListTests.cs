using System.Text.Json.Nodes;

namespace Strongroom.Kms.Tests.Grants;

public sealed class GrantDetailsListTests(KmsWorld world)
{
    [Fact]
    public async Task Search_counts_all_matches_and_returns_one_page()
    {
        var key = await world.KeyAsync();
        world.AddUser("searched-grantee", null);
        var first = await GrantAsync(key, "searched-grantee", "Encrypt", "7");
        await GrantAsync(key, "admin", "Decrypt", "70");
        await GrantAsync(key, "admin", "Decrypt", "71");
        (string Text, int Count)[] rows = [("", 3), ("SEARCHED", 1), ("job-7", 3), ("job-70", 1), ("decrypt", 2), ("tenant=7", 1), (first, 1), ("nothing", 0)];
        foreach (var (text, count) in rows)
        {
            var page = (
                await world.CallAsync(
                    "ListGrantDetails",
                    new()
                    {
                        ["KeyId"] = key,
                        ["Text"] = text,
                        ["Limit"] = 2,
                    }
                )
            ).Ok;
            Assert.Equal((text, count, Math.Min(count, 2)), (text, (int)page["Count"]!, page["Grants"]!.AsArray().Count));
        }

        var rest = (await world.CallAsync("ListGrantDetails", new() { ["KeyId"] = key, ["Offset"] = 2 })).Ok;
        Assert.Single(rest["Grants"]!.AsArray());
    }

    [Theory]
    [InlineData("Action", "OK")]
    [InlineData("NotAction", "AccessDeniedException")]
    public async Task Search_needs_only_the_permission_of_ListGrants(string element, string result)
    {
        var user = world.AddUser($"grant-searcher-{element}", $$$"""{"Statement":{"Effect":"Allow","{{{element}}}":"kms:ListGrants","Resource":"*"}}""");
        Assert.Equal(result, (await world.CallAsync(user, "ListGrantDetails", new() { ["KeyId"] = await world.KeyAsync() })).Result);
    }

    private async Task<string> GrantAsync(string key, string user, string operation, string tenant)
    {
        var request = new JsonObject
        {
            ["KeyId"] = key,
            ["Name"] = $"job-{tenant}",
            ["GranteePrincipal"] = world.UserArn(user),
            ["Operations"] = new JsonArray(operation),
            ["Constraints"] = new JsonObject { ["EncryptionContextSubset"] = new JsonObject { ["tenant"] = tenant } },
        };
        return (await world.CallAsync("CreateGrant", request)).Ok["GrantId"]!.ToString();
    }
}
