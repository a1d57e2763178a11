using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Clients;
using Strongroom.Volumes;

namespace Strongroom.Manage.Tests.Volumes;

/// <summary>A KMS at AWS throttles requests and fails now and then. Volumes retry as AWS's SDKs do.</summary>
public sealed class KmsRetryTests
{
    private static readonly VolumeHeader Volume = new("vol-1", VolumeKind.Ext4, "key", [1], IsFormatted: true);

    [Theory]
    [InlineData(400, """{"__type":"ThrottlingException"}""", 2, 3)]
    [InlineData(500, """{"__type":"KMSInternalException"}""", 1, 2)]
    [InlineData(503, "<html>", 1, 2)]
    [InlineData(0, "the connection breaks", 1, 2)]
    [InlineData(500, """{"__type":"KeyUnavailableException"}""", 9, 3)]
    [InlineData(400, """{"__type":"AccessDeniedException"}""", 9, 1)]
    public async Task Request_is_sent_up_to_three_times_if_the_failure_is_transient(int status, string error, int failures, int requests)
    {
        var names = new List<string?>();
        await using var server = await ScriptedServer.StartAsync(async http =>
        {
            names.Add((await JsonNode.ParseAsync(http.Request.Body, cancellationToken: http.RequestAborted))!["Name"]?.ToString());
            if (names.Count <= failures && status == 0)
            {
                http.Abort();
                return;
            }

            http.Response.StatusCode = names.Count <= failures ? status : 200;
            await http.Response.WriteAsync(names.Count <= failures ? error : """{"GrantId":"grant"}""", http.RequestAborted);
        });
        var retries = KmsRetries.Transient with { FirstPause = TimeSpan.Zero };
        using var kms = new VolumeKeys(new KmsAccess(server.Url, "xx-central-1", "id", "secret", null, null), TimeProvider.System, retries);

        var failure = await Record.ExceptionAsync(() => kms.GrantAsync(Volume, "grantee", TestContext.Current.CancellationToken));

        Assert.Equal(failures >= requests ? typeof(KmsClientException) : null, failure?.GetType());

        // The KMS recognises a repeated grant by its name.
        Assert.Equal(Enumerable.Repeat(Volume.Id, requests), names);
    }
}
