using System.Net;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Hsms.Restarting;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Manage.Tests.Deployment.Hsms.Restarting;

public sealed class HsmRestartTests : IDisposable
{
    private readonly MachineFolder _machine = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private HsmRestart Restart => new(_machine.Layout, new RecordedHsmCommands(), _machine, TimeProvider.System, _ => { });

    public void Dispose() => _machine.Dispose();

    [Theory]
    [InlineData(2, null, "127.0.0.1", "127.0.0.2", "has 2 HSMs on this machine")]
    [InlineData(1, "hsm-zzzzzzzzzzz", "127.0.0.1", "127.0.0.2", "has no HSM hsm-zzzzzzzzzzz")]
    [InlineData(1, null, "127.0.0.1", "127.0.0.2", "moves only with it")]
    public async Task SetAddress_refuses_an_unclear_hsm_and_that_of_the_machine(int hsms, string? id, string from, string to, string cause)
    {
        _machine.AddMember(from);
        for (var count = 0; count < hsms; count++)
        {
            _machine.AddHsm(address: from);
        }

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Restart.SetAddressAsync(null, id, IPAddress.Parse(to), Cancel));

        Assert.Contains(cause, refusal.Message);
    }

    [Fact]
    public async Task Restart_refuses_an_hsm_of_another_machine()
    {
        _machine.AddHsm();

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Restart.RunAsync(null, "hsm-zzzzzzzzzzz", Cancel));

        Assert.Contains("has no HSM hsm-zzzzzzzzzzz", refusal.Message);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task SetAddress_changes_only_the_files_when_nothing_runs(bool isMachine)
    {
        if (isMachine)
        {
            _machine.Save(_machine.Cluster with { Member = new("a", "127.0.0.1", "store") });
        }

        var from = HsmAddress.Choose(new HashSet<string>()).ToString();
        var to = HsmAddress.Choose(new HashSet<string> { from });
        var hsm = _machine.AddHsm(address: from, json: $$"""{"address":"{{from}}"}""");

        Assert.True(await Restart.SetAddressAsync(null, null, to, Cancel));

        Assert.Equal(to.ToString(), HsmSettings.ReadAddress(_machine.Layout, hsm.Id));
        Assert.Equal(to.ToString(), Assert.Single(DeploymentFile.Read(_machine.Layout).Hsms).Address);
        Assert.Contains(_machine.Reports, report => report.Text.Contains($"will serve at {to}", StringComparison.Ordinal));
        Assert.Equal(OwnCommand.In(_machine.Layout, "up"), _machine.Reports[^1].Text);
    }

    [Fact]
    public async Task Hsm_at_the_address_of_the_machine_can_only_be_given_that_address()
    {
        _machine.Save(_machine.Cluster with { Member = new("a", "127.0.0.1", "store") });
        _machine.AddHsm(json: """{"address":"127.0.0.1"}""");

        Assert.True(await Restart.SetAddressAsync(null, null, IPAddress.Loopback, Cancel));
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Restart.SetAddressAsync(null, null, IPAddress.Parse("127.0.0.2"), Cancel));

        Assert.Equal(OwnCommand.In(_machine.Layout, "machine set-address", "127.0.0.2"), refusal.Remedy);
    }

    [Fact]
    public async Task SetAddress_notices_an_hsm_that_runs_without_a_supervisor()
    {
        await using var site = new ScriptedHsms();
        var hsm = site.Add();
        var commands = new RecordedHsmCommands();
        var restart = new HsmRestart(site.Layout, commands, site.Folder, TimeProvider.System, _ => { });

        Assert.True(await restart.SetAddressAsync(null, null, IPAddress.Loopback, Cancel));
        Assert.Equal($"{hsm.Name} serves at 127.0.0.1 already", site.Printed);
    }

    [Fact]
    public async Task Restart_and_SetAddress_look_only_in_the_named_cluster()
    {
        const string Other = "cluster-zzzzzzzzzzz";
        var hsm = _machine.AddHsm().Hsm;
        _machine.Save(new(Other, "FIPS", default));

        var restart = await Record.ExceptionAsync(() => Restart.RunAsync(Other, hsm, Cancel));
        var move = await Record.ExceptionAsync(() => Restart.SetAddressAsync(Other, hsm, IPAddress.Loopback, Cancel));

        Assert.Equal($"{Other} has no HSM {hsm} on this machine.", restart?.Message);
        Assert.Equal(restart?.Message, move?.Message);
        var list = OwnCommand.In(_machine.Layout, "hsm list", "--cluster", Other);
        Assert.Equal(list, (move as RefusalException)?.Remedy);
    }

    [Fact]
    public async Task SetAddress_refuses_loopback_when_the_machine_is_on_a_network()
    {
        _machine.Save(_machine.Cluster with { Member = new("a", "192.0.2.1", "store") });
        _machine.AddHsm();

        var error = await Record.ExceptionAsync(() => Restart.SetAddressAsync(null, null, IPAddress.Loopback, Cancel));

        Assert.Contains("can't reach an HSM on a loopback address", error?.Message);
    }
}
