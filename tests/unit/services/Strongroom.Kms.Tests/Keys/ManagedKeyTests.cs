using System.Text.Json.Nodes;

namespace Strongroom.Kms.Tests.Keys;

/// <summary>A service's data depends on its managed key, so even an admin can't change or delete that key.</summary>
public sealed class ManagedKeyTests(KmsWorld world)
{
    private const string Region = "yy-south-2";
    private const string Policy = """{\"Statement\":{\"Effect\":\"Allow\",\"Principal\":\"*\",\"Action\":\"kms:*\",\"Resource\":\"*\"}}""";

    [Theory]
    [InlineData("ScheduleKeyDeletion", "{}")]
    [InlineData("DisableKey", "{}")]
    [InlineData("DisableKeyRotation", "{}")]
    [InlineData("RotateKeyOnDemand", "{}")]
    [InlineData("UpdateKeyDescription", """{"Description":"mine"}""")]
    [InlineData("PutKeyPolicy", $$"""{"Policy":"{{Policy}}"}""")]
    [InlineData("ReplaceKeyPolicy", "{}")]
    public async Task Change_of_a_managed_key_is_refused(string operation, string input)
    {
        var before = await DescribeAsync();
        var request = JsonNode.Parse(input)!.AsObject();
        request["KeyId"] = before["KeyId"]!.DeepClone();

        var answer = await world.CallAsync(operation, request, Region);

        Assert.Contains(answer.Result, (string[])["AccessDeniedException", "UnsupportedOperationException"]);
        Assert.Equal(("AWS", before.ToJsonString()), ((string?)before["KeyManager"], (await DescribeAsync()).ToJsonString()));
    }

    private async Task<JsonNode> DescribeAsync() => (await world.CallAsync("DescribeKey", new() { ["KeyId"] = "alias/aws/s3" }, Region)).Ok["KeyMetadata"]!;
}
