using System.Net;
using Strongroom.Deployment;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Manage.Tests.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Clients;

public sealed class IdentityRequestsTests : EmptyDeployment
{
    [Fact]
    public async Task Change_is_refused_when_there_is_no_endpoint()
    {
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => SendAsync("CreateUser", "UserName", "shop"));

        Assert.Contains("has no endpoint", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Shell_gets_the_new_access_key_when_the_servers_are_stopped()
    {
        new EndpointSetup(Layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback, 7, "xx-test-1", names: "kms.test");
        var first = Assert.Single(Assert.Single(new EndpointFiles(Layout).Identities.Read().Record.Users).Keys);

        var second = await SendAsync("CreateAccessKey", "UserName", EndpointFiles.Administrator);
        await SendAsync("DeleteAccessKey", "AccessKeyId", first.Id);

        Assert.Contains($"AWS_ACCESS_KEY_ID={second["AccessKeyId"]}\n", Text("endpoint/env"), StringComparison.Ordinal);
    }

    private Task<Dictionary<string, string>> SendAsync(string operation, string member, string value) =>
        new IdentityRequests(Layout, TimeProvider.System).SendAsync(new(operation, null, new() { [member] = value }), Cancel);
}
