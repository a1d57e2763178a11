using System.Text.Json.Nodes;

namespace Strongroom.Kms.Tests.BackgroundWork;

/// <summary>GetKeyLastUsage: the last successful use of a key, separately for each of its regions.</summary>
public sealed class LastUsageTests(KmsWorld world)
{
    [Fact]
    public async Task Only_successful_uses_are_recorded()
    {
        var key = await world.KeyAsync(more: new JsonObject { ["MultiRegion"] = true });
        Assert.Equal("OK", (await world.CallAsync("ReplicateKey", new JsonObject { ["KeyId"] = key, ["ReplicaRegion"] = KeyRequests.OtherRegion })).Result);
        Assert.Null(await LastAsync(KmsWorld.Region));
        var encrypt = await KeyRequests.MakeAsync(world, "Encrypt", key);
        var blob = (await world.CallAsync("Encrypt", encrypt.DeepClone().AsObject())).Ok["CiphertextBlob"]!;
        Assert.Equal("Encrypt", await LastAsync(KmsWorld.Region));
        Assert.Null(await LastAsync(KeyRequests.OtherRegion));

        var decrypt = new JsonObject
        {
            ["KeyId"] = key,
            ["CiphertextBlob"] = blob.DeepClone(),
            ["DryRun"] = true,
        };
        Assert.Equal("DryRunOperationException", (await world.CallAsync("Decrypt", decrypt.DeepClone().AsObject())).Result);
        decrypt["DryRun"] = false;
        decrypt["EncryptionContext"] = new JsonObject { ["other"] = "context" };
        Assert.Equal("InvalidCiphertextException", (await world.CallAsync("Decrypt", decrypt)).Result);
        Assert.Equal("Encrypt", await LastAsync(KmsWorld.Region));

        // ReEncrypt uses both of its keys.
        var other = await world.KeyAsync();
        Assert.Equal("OK", (await world.CallAsync("ReEncrypt", new JsonObject { ["CiphertextBlob"] = blob.DeepClone(), ["DestinationKeyId"] = other })).Result);
        Assert.Equal("ReEncrypt", await LastAsync(KmsWorld.Region));
        Assert.Equal(
            "ReEncrypt",
            (await world.CallAsync("GetKeyLastUsage", new JsonObject { ["KeyId"] = other })).Ok["KeyLastUsage"]!["Operation"]!.GetValue<string>()
        );

        async Task<string?> LastAsync(string region) =>
            (await world.CallAsync("GetKeyLastUsage", new JsonObject { ["KeyId"] = key }, region)).Ok["KeyLastUsage"]?["Operation"]?.GetValue<string>();
    }
}
