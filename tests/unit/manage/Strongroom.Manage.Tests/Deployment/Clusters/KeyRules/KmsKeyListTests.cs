using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Clients;
using Strongroom.Deployment.Clusters.KeyRules;

namespace Strongroom.Manage.Tests.Deployment.Clusters.KeyRules;

public sealed class KmsKeyListTests
{
    [Theory]
    [InlineData("AWS_KMS", "Enabled", null, false, false)]
    [InlineData("EXTERNAL", "Disabled", 200.0, true, true)]
    [InlineData("EXTERNAL_KEY_STORE", "PendingDeletion", null, null, true)]
    [InlineData("AWS_CLOUDHSM", "PendingReplicaDeletion", null, false, true)]
    public void Facts_follow_the_origin_the_state_and_the_last_rotation(string origin, string state, double? rotated, bool? isExtractable, bool isRetired)
    {
        var metadata = JsonNode.Parse(
            $$"""{"AWSAccountId":"account","KeyId":"id","Arn":"arn","KeySpec":"spec","Origin":"{{origin}}","KeyState":"{{state}}","CreationDate":100}"""
        )!;
        var expected = new KeyFacts("account", "id", "arn")
        {
            Kind = "spec",
            IsExtractable = isExtractable,
            IsRetired = isRetired,
            MaterialSince = DateTimeOffset.UnixEpoch.AddSeconds(rotated ?? 100),
        };

        Assert.Equal(expected, KmsKeyList.FactsOf(metadata, rotated));
    }

    [Theory]
    [InlineData("SYMMETRIC_DEFAULT", "AWS_KMS", 300)]
    [InlineData("SYMMETRIC_DEFAULT", "EXTERNAL", 300)]
    [InlineData("SYMMETRIC_DEFAULT", "AWS_CLOUDHSM", 100)]
    [InlineData("RSA_2048", "EXTERNAL", 100)]
    public async Task List_has_the_last_rotation_of_keys_that_can_rotate_and_goes_on_after_a_refusal(string spec, string origin, int since)
    {
        var metadata = $$"""{"AWSAccountId":"account","KeyId":"b","Arn":"arn","KeySpec":"{{spec}}","Origin":"{{origin}}","CreationDate":100}""";

        var keys = await ReadAsync(metadata, failure: """{"__type":"AccessDeniedException"}""");

        KeyFacts[] expected =
        [
            new("account", "a", Arn("a")) { Refusal = "The KMS refused DescribeKey: AccessDeniedException" },
            KmsKeyList.FactsOf(JsonNode.Parse(metadata)!, since),
        ];
        Assert.Equal(expected, keys.ToArray());
    }

    [Fact]
    public async Task List_fails_when_an_answer_is_not_from_a_KMS() =>
        await Assert.ThrowsAsync<KmsClientException>(() => ReadAsync("{}", failure: "a proxy's page"));

    private static string Arn(string key) => $"arn:aws:kms:xx-central-1:account:key/{key}";

    private static async Task<IReadOnlyList<KeyFacts>> ReadAsync(string metadata, string failure)
    {
        await using var server = await ScriptedServer.StartAsync(async context =>
        {
            var input = await JsonNode.ParseAsync(context.Request.Body, cancellationToken: context.RequestAborted);
            var isOfB = (string?)input!["KeyId"] == Arn("b");
            var answer = context.Request.Headers["X-Amz-Target"].ToString() switch
            {
                "TrentService.ListKeys" => $$"""{"Keys":[{"KeyId":"a","KeyArn":"{{Arn("a")}}"},{"KeyId":"b","KeyArn":"{{Arn("b")}}"}]}""",
                "TrentService.DescribeKey" when isOfB => $$"""{"KeyMetadata": {{metadata}} }""",
                "TrentService.ListKeyRotations" when isOfB => """{"Rotations":[{"RotationDate":200},{"RotationDate":300},{"RotationDate":250}]}""",
                _ => null,
            };
            context.Response.StatusCode = answer is null ? 400 : 200;
            await context.Response.WriteAsync(answer ?? failure, context.RequestAborted);
        });
        using var kms = new KmsConnection(new(server.Url, "xx-central-1", "AKIAEXAMPLE", "secret", null, null));
        return await KmsKeyList.ReadAsync(kms, TestContext.Current.CancellationToken);
    }
}
