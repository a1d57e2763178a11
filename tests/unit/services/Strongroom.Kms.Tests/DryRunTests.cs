using System.Text.Json.Nodes;
using Strongroom.Aws.ApiModels;

namespace Strongroom.Kms.Tests;

/// <summary>Requests that only ask whether they would succeed: every other error comes first, and nothing is changed.</summary>
public sealed class DryRunTests(KmsWorld world)
{
    private const string WouldSucceed = "DryRunOperationException";

    public static TheoryData<string> Operations =>
        [.. ServiceModel.Kms.Operations.Values.Where(operation => operation.Input.Members.ContainsKey("DryRun")).Select(operation => operation.Name)];

    [Theory]
    [MemberData(nameof(Operations))]
    public async Task Dry_run_reports_whether_an_operation_would_succeed(string operation)
    {
        var key = await KeyRequests.KeyForAsync(world, operation);
        var request = await KeyRequests.MakeAsync(world, operation, key);
        var before = await GrantsAsync(key);
        request["DryRun"] = true;
        Assert.Equal(WouldSucceed, (await world.CallAsync(operation, request.DeepClone().AsObject())).Result);
        Assert.Equal(before, await GrantsAsync(key));

        Assert.Equal("OK", (await world.CallAsync("DisableKey", new JsonObject { ["KeyId"] = key })).Result);
        Assert.Equal(operation is "RetireGrant" or "RevokeGrant" ? WouldSucceed : "DisabledException", (await world.CallAsync(operation, request)).Result);
    }

    [Theory]
    [InlineData("Decrypt", "CiphertextBlob", "InvalidCiphertextException")]
    [InlineData("ReEncrypt", "CiphertextBlob", "InvalidCiphertextException")]
    [InlineData("Verify", "Signature", "KMSInvalidSignatureException")]
    [InlineData("VerifyMac", "Mac", "KMSInvalidMacException")]
    public async Task Dry_run_also_reports_invalid_data(string operation, string member, string error)
    {
        var request = await KeyRequests.MakeAsync(world, operation, await KeyRequests.KeyForAsync(world, operation));
        var data = Convert.FromBase64String(request[member]!.GetValue<string>());
        data[^1] ^= 1;
        (request[member], request["DryRun"]) = (Convert.ToBase64String(data), true);
        Assert.Equal(error, (await world.CallAsync(operation, request)).Result);
    }

    [Theory]
    [InlineData("Decrypt", "KeyId")]
    [InlineData("ReEncrypt", "SourceKeyId")]
    public async Task Dry_run_checks_permissions_without_a_ciphertext(string operation, string member)
    {
        var key = await world.KeyAsync();
        var request = await KeyRequests.MakeAsync(world, operation, key);
        (request["DryRun"], request["DryRunModifiers"]) = (true, new JsonArray("IGNORE_CIPHERTEXT"));
        Assert.Equal(WouldSucceed, (await world.CallAsync(operation, request.DeepClone().AsObject())).Result);
        (request["CiphertextBlob"], request[member]) = ("aGk=", world.Arn(key));
        Assert.Equal(WouldSucceed, (await world.CallAsync(operation, request.DeepClone().AsObject())).Result);
        Assert.Equal("AccessDeniedException", (await world.CallAsync(world.Stranger, operation, request.DeepClone().AsObject())).Result);
        request.Remove("CiphertextBlob");
        Assert.Equal(WouldSucceed, (await world.CallAsync(operation, request.DeepClone().AsObject())).Result);
        request.Remove(member);
        Assert.Equal("ValidationException", (await world.CallAsync(operation, request)).Result);
    }

    private async Task<int> GrantsAsync(string key) => (await world.CallAsync("ListGrants", new JsonObject { ["KeyId"] = key })).Ok["Grants"]!.AsArray().Count;
}
