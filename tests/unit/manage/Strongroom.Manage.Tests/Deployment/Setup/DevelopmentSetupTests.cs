using System.Net;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Setup;
using Strongroom.Manage.Tests.Deployment.Backups;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Setup;

public sealed class DevelopmentSetupTests
{
    [Fact]
    public async Task Finished_folder_starts_at_the_new_address_and_refuses_a_failed_HSM()
    {
        await using var machine = new SupervisedHsms();
        machine.Add();
        var (hsm, cancel) = (machine.Add(), TestContext.Current.CancellationToken);
        new EndpointSetup(machine.Layout, machine.Time).CreateIfMissing(IPAddress.Loopback, plainHttp: true);
        SupervisedHsms.AddKms(machine.Layout);
        (DevelopmentRecord.Default with { IsComplete = true, Pin = "ann:pass:word" }).Write(machine.Layout);
        await File.WriteAllTextAsync(machine.Layout.EnvironmentFile, "export STRONGROOM_DIR=/former\n", cancel);
        var address = new IPEndPoint(IPAddress.Parse("127.0.0.9"), 4711);
        await using var setup = new DevelopmentSetup(machine.Layout, address, machine.Time);

        Assert.Equal(SupervisedHsms.ClusterName, (await setup.RunAsync(cancel)).Cluster);

        var endpoint = new EndpointFiles(machine.Layout).Read()!;
        Assert.Equal("http://127.0.0.9:4711 localhost,127.0.0.1,127.0.0.9", $"{endpoint.Url} {endpoint.Names}");
        Assert.Equal(machine.Layout.Root, ShellEnvironment.FindRoot(machine.Layout));
        Assert.True(File.Exists(Path.Combine(machine.Layout.Programs, "strongroom-hsm")));
        Assert.Equal(("ann", Role.CryptoUser), Assert.Single(setup.Users));
        Assert.Equal("pass:word"u8.ToArray(), setup.ChoosePassword("ann", Role.CryptoUser));

        hsm.Enter(HsmState.Failed);
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => setup.RunAsync(cancel));
        Assert.StartsWith("The HSM does not start", refusal.Message);
    }
}
