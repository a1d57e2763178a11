using System.Text.Json.Nodes;

namespace Strongroom.Kms.Tests.Access;

/// <summary>A user who is deleted, and another one who is given the same name later.</summary>
public sealed class NamesakeTests(KmsWorld world)
{
    [Fact]
    public async Task Later_user_with_the_same_name_inherits_no_policies_or_grants()
    {
        var first = world.AddUser("namesake", null);
        var policy = JsonNode
            .Parse(
                $$"""
                {"Statement":[{"Effect":"Allow","Principal":{"AWS":"arn:aws:iam::{{world.Account}}:root"},"Action":"kms:*","Resource":"*"},
                              {"Effect":"Allow","Principal":{"AWS":"{{world.UserArn("namesake")}}"},"Action":"kms:Encrypt","Resource":"*"}]}
                """
            )!
            .ToJsonString();
        var named = await world.KeyAsync(more: new JsonObject { ["Policy"] = policy });
        var granted = await world.KeyAsync();
        var request = new JsonObject
        {
            ["KeyId"] = granted,
            ["GranteePrincipal"] = world.UserArn("namesake"),
            ["RetiringPrincipal"] = world.UserArn("namesake"),
            ["Operations"] = new JsonArray("Encrypt", "RetireGrant"),
            ["Name"] = "mine",
        };
        var grant = (await world.CallAsync("CreateGrant", request)).Ok;
        Assert.Equal((200, 200), (await EncryptAsync(first, named), await EncryptAsync(first, granted)));

        world.DeleteUser("namesake");
        Assert.Matches(
            @"one or more invalid principals\. .*user/namesake",
            (await world.CallAsync("CreateKey", new JsonObject { ["Policy"] = policy })).Message
        );
        var second = world.AddUser("namesake", null);
        Assert.Equal((400, 400), (await EncryptAsync(second, named), await EncryptAsync(second, granted)));

        var listed = (await world.CallAsync("ListGrants", new JsonObject { ["KeyId"] = granted })).Ok["Grants"]![0]!;
        Assert.Matches(@"^AIDA\w+ AIDA\w+$", $"{listed["GranteePrincipal"]} {listed["RetiringPrincipal"]}");

        // The second user also can't retire the first user's grant, but can get a new grant by the same request.
        Assert.Equal(
            "AccessDeniedException",
            (await world.CallAsync(second, "RetireGrant", new JsonObject { ["GrantToken"] = grant["GrantToken"]!.DeepClone() })).Result
        );
        Assert.NotEqual(
            grant["GrantId"]!.GetValue<string>(),
            (await world.CallAsync("CreateGrant", request.DeepClone().AsObject())).Ok["GrantId"]!.GetValue<string>()
        );
        Assert.Equal(200, await EncryptAsync(second, granted));

        // As with AWS, the policy now shows the unique id of the deleted user.
        Assert.Contains(
            "\"AIDA",
            (await world.CallAsync("GetKeyPolicy", new JsonObject { ["KeyId"] = named })).Ok["Policy"]!.GetValue<string>(),
            StringComparison.Ordinal
        );
    }

    private async Task<int> EncryptAsync(Aws.Identities.AccessKey who, string key) =>
        (await world.CallAsync(who, "Encrypt", new JsonObject { ["KeyId"] = key, ["Plaintext"] = "AA==" })).Status;
}
