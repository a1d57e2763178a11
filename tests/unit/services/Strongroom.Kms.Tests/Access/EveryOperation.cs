using System.Text.Json.Nodes;
using Strongroom.Aws.ApiModels;
using Strongroom.Kms.Tests.Kmip;

namespace Strongroom.Kms.Tests.Access;

/// <summary>A valid request for each operation of the KMS's model that acts on an existing key. A new operation counts as one, unless it is listed here.</summary>
internal static class EveryOperation
{
    private static readonly string[] WithoutKey =
    [
        "CreateKey",
        "CreateKeyWithId",
        "SeedKey",
        "ReceiveKey",
        "RestoreRecords",
        "GenerateRandom",
        "ListKeys",
        "ListAliases",
        "ListKeyDetails",
        "ListKeyAccess",
        "ListRetirableGrants",
        "CreateCustomKeyStore",
        "UpdateCustomKeyStore",
        "DescribeCustomKeyStores",
        "ConnectCustomKeyStore",
        "DisconnectCustomKeyStore",
        "DeleteCustomKeyStore",
        "ListKmipClients",
        "ListKmipObjects",
        "ListKmipScopes",
    ];

    /// <summary>Creates the keys as the world's admin. Returns the requests by operation.</summary>
    /// <param name="policy">The policy of the keys. Null: the default.</param>
    public static async Task<Dictionary<string, JsonObject>> PrepareAsync(KmsWorld world, string? policy)
    {
        var requests = new Dictionary<string, JsonObject>();
        foreach (var operation in ServiceModel.Kms.Operations.Keys.Except(WithoutKey))
        {
            var isMultiRegion = operation is "ReplicateKey" or "UpdatePrimaryRegion" or "SendKey";
            var key = await KeyRequests.KeyForAsync(world, operation, new() { ["Policy"] = policy, ["MultiRegion"] = isMultiRegion });
            requests[operation] = operation.Contains("Kmip", StringComparison.Ordinal)
                ? await PrepareKmipAsync(world, operation, key)
                : await KeyRequests.MakeAsync(world, operation, key);
        }

        requests["SendKey"]["Address"] = Convert.ToBase64String(new byte[200]);
        return requests;
    }

    // The KMS ignores the members that an operation does not have.
    private static async Task<JsonObject> PrepareKmipAsync(KmsWorld world, string operation, string key)
    {
        using var owner = await KmipUser.CreateAsync(world, key: key);
        var id = await owner.RegisterAsync();
        if (operation == "RestoreKmipObject")
        {
            await owner.ExpectAsync("OK", Strongroom.Kmip.Operation.Destroy, id);
        }

        // A caller could try to reach the scope through a key that its own policies allow.
        var request = KmipUser.NewClient(operation == "CreateKmipClient" ? $"{Guid.NewGuid()}" : owner.Name, owner.Name, await world.KeyAsync());
        (request["Scope"], request["ObjectId"], request["Name"], request["Names"]) = (owner.Name, id.Text, "new", new JsonArray("new"));
        request["Force"] = true;
        return request;
    }
}
