using System.Text.Json.Nodes;
using Strongroom.Kms.Tests.Keys;

namespace Strongroom.Kms.Tests.Access;

/// <summary>Each operation needs the permissions that AWS's documentation lists for it. It is refused if one is missing, and needs no others.</summary>
public sealed class PermissionTests(KmsWorld world)
{
    private static readonly JsonArray Tags = [new JsonObject { ["TagKey"] = "a", ["TagValue"] = "b" }];

    // An operation's name is that of its permission, unless it is listed here.
    private static readonly Dictionary<string, string[]> Others = new()
    {
        ["CreateKey"] = ["CreateKey", "TagResource"], // with tags
        ["ReplicateKey"] = ["ReplicateKey", "CreateKey", "TagResource"], // with tags
        ["ReEncrypt"] = ["ReEncryptFrom", "ReEncryptTo"],
    };

    [Fact]
    public async Task An_operation_needs_its_own_permissions_and_no_other()
    {
        string[] operations =
        [
            .. KeyStateTests.Names.Where(operation => !operation.Contains(' ')),
            "CreateKey",
            "ListKeys",
            "GenerateRandom",
            "ListRetirableGrants",
            "DescribeCustomKeyStores",
            "ConnectCustomKeyStore",
            "DeleteCustomKeyStore",
        ];
        var rows = operations
            .SelectMany(operation => Others.GetValueOrDefault(operation, [operation]).Select(permission => (Operation: operation, Missing: permission)))
            .ToArray();
        var without = world.AddUsers([.. rows.Select((row, number) => ($"without-{number}", Policy("NotAction", row.Missing)))]);
        var with = world.AddUsers([
            .. operations.Select((operation, number) => ($"with-{number}", Policy("Action", Others.GetValueOrDefault(operation, [operation])))),
        ]);
        foreach (var ((operation, missing), user) in rows.Zip(without))
        {
            var refused = await world.CallAsync(user, operation, await RequestAsync(operation));
            Assert.Equal((operation, "AccessDeniedException"), (operation, refused.Result));
            Assert.Contains($"kms:{missing}", refused.Message, StringComparison.Ordinal);
        }

        foreach (var (operation, user) in operations.Zip(with))
        {
            Assert.NotEqual((operation, "AccessDeniedException"), (operation, (await world.CallAsync(user, operation, await RequestAsync(operation))).Result));
        }
    }

    private async Task<JsonObject> RequestAsync(string operation)
    {
        var request = operation switch
        {
            "CreateKey" => new JsonObject(),
            "GenerateRandom" => new JsonObject { ["NumberOfBytes"] = 1 },
            "ListRetirableGrants" => new JsonObject { ["RetiringPrincipal"] = world.UserArn("admin") },
            "ConnectCustomKeyStore" or "DeleteCustomKeyStore" => new JsonObject { ["CustomKeyStoreId"] = "cks-12345678901234567" },
            _ => await KeyRequests.MakeAsync(
                world,
                operation,
                await KeyRequests.KeyForAsync(
                    world,
                    operation,
                    operation is "ReplicateKey" or "UpdatePrimaryRegion" ? new JsonObject { ["MultiRegion"] = true } : null
                )
            ),
        };
        if (operation is "CreateKey" or "ReplicateKey")
        {
            request["Tags"] = Tags.DeepClone();
        }

        return request;
    }

    private static string Policy(string element, params string[] actions) =>
        new JsonObject
        {
            ["Statement"] = new JsonObject
            {
                ["Effect"] = "Allow",
                [element] = new JsonArray([.. actions.Select(action => (JsonNode)$"kms:{action}")]),
                ["Resource"] = "*",
            },
        }.ToJsonString();
}
