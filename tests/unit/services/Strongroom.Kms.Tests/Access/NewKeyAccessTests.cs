using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Kms.Seeds;

namespace Strongroom.Kms.Tests.Access;

/// <summary>Each operation that creates a key authorises its tags in the same way.</summary>
public sealed class NewKeyAccessTests(KmsWorld world)
{
    private const string Create = "{'Effect':'Allow','NotAction':'kms:TagResource','Resource':'*'}",
        Allow = "{'Effect':'Allow','Action':'kms:TagResource','Resource':",
        Deny = Allow + "'*'},{'Effect':'Deny','Action':'kms:TagResource','Resource':",
        IsRequested = ",'Condition':{'StringEquals':{'aws:RequestTag/team':'red'}}}",
        Replica = "xx-north-7";

    [Theory]
    [InlineData(Allow + "'*'}", true)]
    [InlineData(Allow + "'arn:aws:kms:*:ACCOUNT:key/*'}", true)]
    [InlineData(Allow + "'arn:aws:kms:REGION:ACCOUNT:key/*'" + IsRequested, true)]
    [InlineData(Allow + "'arn:aws:kms:yy-south-1:ACCOUNT:key/*'}", false)]
    [InlineData(Allow + "'arn:aws:kms:*:ACCOUNT:key/mrk-*'}", false)]
    [InlineData(Allow + "'*','Condition':{'StringEquals':{'aws:ResourceTag/team':'red'}}}", false)]
    [InlineData(Deny + "'arn:aws:kms:REGION:ACCOUNT:key/*'" + IsRequested, false)]
    [InlineData(Deny + "'*'" + IsRequested, false)]
    public async Task Tags_of_a_new_key_need_the_permission_for_all_keys_of_its_region(string statements, bool isAllowed)
    {
        var (here, there) = (AddUser(statements, KmsWorld.Region), AddUser(statements, Replica));
        var primary = await world.KeyAsync(more: WithTags(new() { ["MultiRegion"] = true }));
        var seed = new SeedKey(Guid.NewGuid().ToString(), Tags: new() { ["team"] = "red" });
        (AccessKey Caller, string Operation, JsonObject Request)[] calls =
        [
            (here, "CreateKey", WithTags([])),
            (here, "CreateKeyWithId", WithTags(new() { ["NewKeyId"] = Guid.NewGuid().ToString() })),
            (here, "SeedKey", seed.ToRequest(checkOnly: true)),
            (there, "ReplicateKey", WithTags(new() { ["KeyId"] = primary, ["ReplicaRegion"] = Replica })),
        ];
        foreach (var (caller, operation, request) in calls)
        {
            var answer = await world.CallAsync(caller, operation, request);
            Assert.Equal((operation, isAllowed ? "OK" : "AccessDeniedException"), (operation, answer.Result));
            Assert.True(isAllowed || answer.Message.Contains("kms:TagResource", StringComparison.Ordinal));
        }
    }

    private static JsonObject WithTags(JsonObject request)
    {
        request["Tags"] = new JsonArray(new JsonObject { ["TagKey"] = "team", ["TagValue"] = "red" });
        return request;
    }

    private AccessKey AddUser(string statements, string region) =>
        world.AddUser(
            $"tagger-{Guid.NewGuid():N}",
            $"{{'Statement':[{Create},{statements}]}}"
                .Replace('\'', '"')
                .Replace("ACCOUNT", world.Account, StringComparison.Ordinal)
                .Replace("REGION", region, StringComparison.Ordinal)
        );
}
