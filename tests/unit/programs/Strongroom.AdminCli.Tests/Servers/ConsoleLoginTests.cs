using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Supervision;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Files;
using Strongroom.WebConsole;
using Strongroom.WebConsole.Logins;

namespace Strongroom.AdminCli.Tests.Servers;

[Collection(typeof(AloneInProcess))]
public sealed class ConsoleLoginTests
{
    [Fact]
    public async Task Login_needs_a_serving_console_and_prints_an_address_for_the_named_user()
    {
        using var folder = new IdleFolder();
        var layout = folder.Layout;
        new EndpointSetup(layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        Assert.Equal(0, (await RunAsync("iam user create ann")).Code);
        Assert.Contains("is off.", (await RunAsync("console login")).Errors, StringComparison.Ordinal);

        using var console = new TcpListener(IPAddress.Loopback, 0);
        console.Start();
        var files = new ConsoleFiles(layout);
        var settings = new ConsoleSettings(ConsoleSettings.CurrentFormat, $"{console.LocalEndpoint}", 30, []);
        files.Write(settings);
        Assert.Contains("is not started.", (await RunAsync("console login")).Errors, StringComparison.Ordinal);

        await files.MarkServedAsync(settings, TestContext.Current.CancellationToken);
        using var calls = new UnixSocketServer(files.Socket, backlog: 16);
        await using var supervisor = new ScriptedChildren(layout.SupervisorSocket, Array.Empty<ChildReport>());
        var ofAdmin = await RunAsync("console login");
        var ofAnn = await RunAsync("console login --user ann --json");

        Assert.Equal("Open this address within 10 minutes. It logs you in once, as ann.\n", ofAnn.Errors);
        Assert.Equal("admin", FindUser(ofAdmin.Results.Trim()));
        Assert.Equal("ann", FindUser($"{JsonNode.Parse(ofAnn.Results)!["url"]}"));

        Task<Printed> RunAsync(string line) => Printed.RunAsync(layout.Root, line);

        string FindUser(string address)
        {
            var id = new LoginAddresses(layout, TimeProvider.System).Find(address.Split($"http://{settings.Listen}/login/once?code=")[1]);
            return new EndpointFiles(layout).Identities.Read().Record.Users.Single(user => user.Id == id).Name;
        }
    }
}
