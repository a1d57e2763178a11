using System.Net;
using Strongroom.AdminCli.Iam;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint.Certifying;

namespace Strongroom.AdminCli.Tests.Iam;

public sealed class IamUserCommandsTests
{
    [Theory]
    [InlineData(null, ":user/app")]
    [InlineData("/team/web/", ":user/team/web/app")]
    public async Task Create_puts_the_path_into_the_arn(string? path, string ending)
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        new EndpointSetup(layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        string[] option = path is null ? [] : ["--path", path];
        string[] words = ["create", "--dir", folder.Path, "app", .. option];

        var code = await IamUserCommands.Create().Parse(words).InvokeAsync(new() { ProcessTerminationTimeout = null }, TestContext.Current.CancellationToken);

        Assert.Equal(0, code);
        var user = Assert.Single(new EndpointFiles(layout).Identities.Read().Record.Users, one => one.Name == "app");
        Assert.EndsWith(ending, user.Arn, StringComparison.Ordinal);
    }
}
