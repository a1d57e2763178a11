using System.Net;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Files;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class HostFactsTests : IDisposable
{
    private const string Foreign = "203.0.113.77";
    private readonly MachineFolder _machine = new();

    // Some machines let programs bind to any address.
    private static string? Lost => ListenAddress.IsOwn(IPAddress.Parse(Foreign)) ? null : Foreign;

    private Layout Layout => _machine.Layout;

    private DeploymentStatus Empty => new(Layout.Root, 1, []);

    public void Dispose() => _machine.Dispose();

    [Theory]
    [InlineData(Foreign, HsmRunState.Down, true)]
    [InlineData(Foreign, HsmRunState.Active, false)]
    [InlineData("127.0.0.1", HsmRunState.Down, false)]
    public void Address_is_lost_only_when_an_hsm_is_down_without_it(string address, HsmRunState state, bool isLost)
    {
        var hsm = Healthy.Hsm with { Hsm = _machine.AddHsm(json: $$"""{"address":"{{address}}"}""").Hsm, State = state };

        var facts = HostFacts.Read(Layout, Empty with { Hsms = [hsm] });

        Assert.Equal(isLost ? Lost : null, facts.LostAddress);
        Assert.False(facts.IsMember || facts.IsServersUnitStopped);
        Assert.InRange(facts.FreeBytes, 1, long.MaxValue - 1);
    }

    [Theory]
    [InlineData(Foreign, 2, true, true)]
    [InlineData(Foreign, 1, true, false)]
    [InlineData(Foreign, 2, false, false)]
    [InlineData("127.0.0.1", 2, true, false)]
    public void Endpoint_must_leave_loopback_only_beside_other_machines(string address, int machines, bool serves, bool mustMove)
    {
        _machine.AddMember(address);
        _machine.List.SaveAndTrust([.. "ab".Take(machines).Select(MachineFolder.Named)]);
        new EndpointSetup(Layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);

        var facts = HostFacts.Read(Layout, Empty with { Endpoint = new("", "", serves, "") });

        Assert.True(facts.IsMember);
        Assert.Equal(address == Foreign ? Lost : null, facts.LostAddress);
        Assert.Equal(mustMove, facts.ToMoveEndpoint is not null);
        Assert.Contains(mustMove ? $"\nstrongroom endpoint enable --dir {Layout.Root} --address {Foreign}" : "", facts.ToMoveEndpoint ?? "");
    }

    [Fact]
    public void Unit_is_stopped_only_when_silent_servers_have_their_user_and_no_launcher()
    {
        var silent = Empty with { AreServersSilent = true };
        Assert.False(HostFacts.Read(Layout, silent).IsServersUnitStopped);
        Directory.CreateDirectory(Layout.Servers);
        Assert.False(HostFacts.Read(Layout, Empty).IsServersUnitStopped);

        // With systemd, only the folder of a service has a unit.
        Assert.Equal(!SystemdFiles.IsBooted, HostFacts.Read(Layout, silent).IsServersUnitStopped);
        using var launcher = new UnixSocketServer(LauncherUnit.OfServers(Layout).SocketPath, backlog: 4);
        Assert.False(HostFacts.Read(Layout, silent).IsServersUnitStopped);
    }

    [Fact]
    public void Deployment_file_that_cannot_be_written_is_a_fault()
    {
        Assert.Null(HostFacts.Read(Layout, Empty).WriteFault);

        Directory.CreateDirectory(Layout.DeploymentFile);

        Assert.Contains(Layout.DeploymentFile, HostFacts.Read(Layout, Empty).WriteFault);
    }
}
