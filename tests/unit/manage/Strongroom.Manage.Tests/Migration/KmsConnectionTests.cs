using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Clients;
using Strongroom.Aws.SigV4;

namespace Strongroom.Manage.Tests.Migration;

public sealed class KmsConnectionTests
{
    [Theory]
    [InlineData(null)]
    [InlineData("token")]
    public async Task List_signs_each_request_and_reads_all_pages_when_the_KMS_throttles(string? sessionToken)
    {
        string[] answers = ["""{"Keys":[{}],"NextMarker":"next"}""", """{"__type":"ThrottlingException"}""", """{"Keys":[{}]}"""];
        List<(string? Marker, string? Refusal)> requests = [];
        await using var server = await ScriptedServer.StartAsync(async http =>
        {
            using var body = new MemoryStream();
            await http.Request.Body.CopyToAsync(body, http.RequestAborted);
            var refusal = IncomingSignature.FindRefusalReason(http.Request, body.ToArray(), "kms", _ => "secret", DateTimeOffset.UtcNow);
            requests.Add(((string?)JsonNode.Parse(body.ToArray())!["Marker"], refusal));
            http.Response.StatusCode = requests.Count == 2 ? 400 : 200;
            await http.Response.WriteAsync(answers[requests.Count - 1], http.RequestAborted);
        });
        var access = new KmsAccess(server.Url, "xx-central-1", "id", "secret", sessionToken, null);
        using var kms = new KmsConnection(access);

        var keys = await kms.ListAsync("ListKeys", "Keys", [], TestContext.Current.CancellationToken);

        Assert.Equal(2, keys.Count);
        Assert.Equal([(null, null), ("next", null), ("next", null)], requests);
    }
}
