using System.Net;
using System.Net.Sockets;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Hsms;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Files;
using Strongroom.WebConsole;

namespace Strongroom.AdminCli.Tests.Servers;

/// <summary>The commands that change the console. The test provides the console's sockets.</summary>
[Collection(typeof(AloneInProcess))]
public sealed class ConsoleSettingCommandsTests
{
    private const string Serves = "ok the console is at https://tools.test/hsm/";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_command_changes_only_its_settings_and_prints_the_next_step()
    {
        await using var machine = new AnsweringMachine();
        var layout = machine.Layout;
        new EndpointSetup(layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        var first = await CreateRoleAsync("first");
        var second = await CreateRoleAsync("second");
        using var console = new TcpListener(IPAddress.Loopback, 0);
        console.Start();
        var files = new ConsoleFiles(layout);
        var before = new ConsoleSettings(ConsoleSettings.CurrentFormat, $"{console.LocalEndpoint}", 45, []);
        files.Write(before);
        using var calls = new UnixSocketServer(files.Socket, backlog: 16);
        var enabled = before with { PublicUrl = "https://tools.test/hsm" };
        var provider = new ProviderSettings("https://127.0.0.1/login", "id", "groups", "openid email", [new("b", second), new("a", first)]);

        Assert.Equal(
            $"{Serves}\nTo log in, run:\n$ strongroom console login --dir {layout.Root}",
            await ChangeAsync("enable --public-url https://tools.test/hsm", enabled)
        );
        Assert.Equal(
            $"{Serves}\nRegister this redirect URI at the provider: https://tools.test/hsm/login/callback",
            await ChangeAsync(
                $"oidc enable --issuer {provider.Issuer} --client-id id --group-role b=second --group-role a=first",
                enabled with
                {
                    Provider = provider,
                }
            )
        );
        Assert.Equal(Serves, await ChangeAsync("oidc disable", enabled));

        await File.WriteAllTextAsync(ConsoleProgram.LogFile(layout), "line\n", Cancel);
        Assert.Equal("console line", await RunAsync("logs --hsm console"));

        Assert.Equal("ok the console is off", await RunAsync("console disable"));
        Assert.False(files.Exist);
        Assert.Empty(await RunAsync("logs"));

        async Task<string> RunAsync(string line) => (await Printed.RunAsync(layout.Root, line)).Text;

        // A command ends only when the console serves exactly the settings that it has written.
        async Task<string> ChangeAsync(string command, ConsoleSettings expected)
        {
            await files.MarkServedAsync(expected, Cancel);
            var text = await RunAsync($"console {command}");
            Assert.True(files.WasServed(files.Read()!), text);
            return text;
        }

        async Task<string> CreateRoleAsync(string name)
        {
            var identities = new EndpointFiles(layout).Identities;
            var account = identities.Read().Record.Users[0].Account;
            var trust = $$$"""
                {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"sts:AssumeRole","Principal":{"AWS":"arn:aws:iam::{{{account}}}:root"}}]}
                """;
            await File.WriteAllTextAsync(machine.PathOf("trust"), trust, Cancel);
            await RunAsync($"iam role create {name} --trust-policy-file {machine.PathOf("trust")}");
            return new EndpointFiles(layout).Identities.Read().Record.FindRole(account, name).Id;
        }
    }
}
