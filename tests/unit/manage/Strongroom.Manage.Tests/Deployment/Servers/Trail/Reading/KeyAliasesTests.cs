using System.Net;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Servers.Trail.Reading;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Reading;

public sealed class KeyAliasesTests
{
    [Fact]
    public async Task Aliases_with_a_key_are_read_once_up_to_the_last_page_a_failure_or_the_limit()
    {
        using var folder = new TemporaryDirectory();
        var (calls, last, failing) = (0, 0, 0);
        await using var server = await ScriptedServer.StartAsync(async http =>
        {
            Interlocked.Increment(ref calls);
            var request = await JsonNode.ParseAsync(http.Request.Body, cancellationToken: http.RequestAborted);
            var marker = $"{request!["Marker"]}x";
            var alias = new JsonObject
            {
                ["AliasName"] = "alias/a",
                ["AliasArn"] = "arn:aws:kms:r:1:alias/a",
                ["TargetKeyId"] = $"{marker.Length}",
            };
            var page = new JsonObject { ["Aliases"] = new JsonArray(alias, new JsonObject()), ["NextMarker"] = marker.Length == last ? null : marker };
            http.Response.StatusCode = marker.Length == failing ? 400 : 200;
            await http.Response.WriteAsync(page.ToJsonString(), http.RequestAborted);
        });
        var layout = new Layout(folder.Path);
        Assert.Empty(await new KeyAliases(layout).ReadAsync(TestContext.Current.CancellationToken));
        new EndpointSetup(layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback, server.Url.Port, plainHttp: true);

        foreach (var (lastPage, failingPage, found, asked) in new[] { (2, 0, 2, 2), (0, 3, 2, 3), (0, 0, 10, 10) })
        {
            (calls, last, failing) = (0, lastPage, failingPage);
            var aliases = new KeyAliases(layout);
            await aliases.ReadAsync(TestContext.Current.CancellationToken);

            var all = await aliases.ReadAsync(TestContext.Current.CancellationToken);

            Assert.Equal(Enumerable.Range(1, found).Select(id => $"alias/a arn:aws:kms:r:1:key/{id}"), all.Select(one => $"{one.Name} {one.KeyArn}"));
            Assert.Equal(asked, calls);
        }
    }
}
