using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Machines;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Manage.Tests.Deployment.Machines;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class PeerWatchTests
{
    [Fact]
    public void Diagnose_names_a_wrong_clock()
    {
        var finding = Assert.Single(PeerWatch.Diagnose("it is 9 s ahead", []));

        Assert.Equal((FindingKind.ClockWrong, "this machine's clock is wrong: it is 9 s ahead"), (finding.Kind, finding.Text));
        Assert.Empty(PeerWatch.Diagnose(null, []));
    }

    [Fact]
    public void Diagnose_names_the_closed_ports_and_the_machines_that_cannot_connect()
    {
        var findings = PeerWatch.Diagnose(null, [("b", [2379, 2380, 8200]), ("c", [2379, 2380, 2223])]);

        Assert.Equal(
            [
                (FindingKind.MachinePortClosed, "this machine listens on port 2379 and 2380, but b and c can't connect there"),
                (FindingKind.HsmPortFiltered, "this machine listens on port 2223, but c can't connect there"),
            ],
            findings.Select(finding => (finding.Kind, finding.Text))
        );
    }

    [Fact]
    public async Task Port_counts_as_closed_only_while_it_listens_here_and_on_the_other_machine()
    {
        using var machine = new MachineFolder();
        var (own, other) = (TestHsm.RandomLoopback(), TestHsm.RandomLoopback());
        await using var port = AddOthers(machine, own, other, "b");
        using var here = new TcpListener(own, 0);
        here.Start();
        var number = ((IPEndPoint)here.LocalEndpoint).Port;
        port.Answer = (200, $"[{number}]");
        var watch = new PeerWatch(machine.Layout);

        await watch.RefreshAsync(Cancel);
        Assert.Empty(watch.Findings);

        using var there = new TcpListener(other, number);
        there.Start();
        Assert.Equal($"this machine listens on port {number}, but b can't connect there", (await FindAsync(watch)).Text);

        here.Stop();
        await watch.RefreshAsync(Cancel);
        Assert.Empty(watch.Findings);
    }

    [Fact]
    public async Task Clock_is_wrong_when_the_others_agree_until_their_list_cannot_be_read()
    {
        using var machine = new MachineFolder();
        await using var port = AddOthers(machine, TestHsm.RandomLoopback(), TestHsm.RandomLoopback(), "b", "c");
        port.Answer = (200, "\"2001-01-01T00:00:00Z\"");
        var watch = new PeerWatch(machine.Layout);

        Assert.EndsWith("minutes ahead of that of b", (await FindAsync(watch)).Text, StringComparison.Ordinal);

        await File.WriteAllTextAsync(machine.Layout.DeploymentFile, "{", Cancel);
        await watch.RefreshAsync(Cancel);
        Assert.Empty(watch.Findings);
    }

    [Fact]
    public async Task Wrong_clock_is_an_outage_of_the_health_watch()
    {
        using var machine = new MachineFolder();
        await using var port = AddOthers(machine, TestHsm.RandomLoopback(), TestHsm.RandomLoopback(), "b", "c");
        port.Answer = (200, "\"2001-01-01T00:00:00Z\"");
        var (layout, log) = (machine.Layout, NullLogger.Instance);
        using var watch = new HealthWatch(layout, NoConsoleSetting.ReaderOf(layout), new(layout, log), log);
        using var stop = new CancellationTokenSource();
        var asking = watch.Loops.Single(loop => loop.Name == "asking the other machines").Run(stop.Token);

        await Waiting.UntilAsync(() => watch.PeerFindings is not []);
        await stop.CancelAsync();
        await asking;

        Assert.Equal(FindingKind.ClockWrong, Assert.Single(watch.ListOutages()).Kind);
    }

    [Fact]
    public async Task Running_watch_asks_twice_and_never_excuses_a_closed_port_of_etcd()
    {
        using var machine = new MachineFolder();
        var own = TestHsm.RandomLoopback();
        await using var port = AddOthers(machine, own, TestHsm.RandomLoopback(), "b");
        using var here = new TcpListener(own, 2380);
        here.Start();
        port.Answer = (200, "[2380]");
        var watch = new PeerWatch(machine.Layout);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);

        var running = watch.RunAsync(stop.Token);
        await Waiting.UntilAsync(() => watch.Findings is not []);
        await stop.CancelAsync();
        await running.WaitAsync(Waiting.Limit, Cancel);

        Assert.Equal(FindingKind.MachinePortClosed, Assert.Single(watch.Findings).Kind);
        var paths = port.Requests.Select(request => request.Path ?? "");
        Assert.True(paths.Count(path => path.EndsWith("closed-ports?machine=a", StringComparison.Ordinal)) >= 2);
    }

    [Fact]
    public async Task Clock_is_not_wrong_when_only_one_other_machine_disagrees()
    {
        using var machine = new MachineFolder();
        await using var port = AddOthers(machine, TestHsm.RandomLoopback(), TestHsm.RandomLoopback(), "b");
        port.Answer = (200, "\"2001-01-01T00:00:00Z\"");
        var watch = new PeerWatch(machine.Layout);

        await watch.RefreshAsync(Cancel);

        Assert.Empty(watch.Findings);
    }

    [Fact]
    public async Task Clock_is_wrong_without_a_list_of_machines_when_the_hsms_of_two_zones_agree()
    {
        await using var site = new ScriptedServingHsm();
        site.Hsm.On((GetClusterInfoRequest _) => new GetClusterInfoReply("", "", 0, "", false, "", "1.2.3"));
        site.Hsm.On((ProbeRequest _) => new ProbeReply("", 1, ""));
        var watch = new PeerWatch(site.Layout);

        // The port of the site's own HSM answers for the remote ones.
        var first = new HsmPlace("hsm-bbbbbbbbbbb", $"{site.EndPoint.Address}", site.EndPoint.Port, "b");
        var second = new HsmPlace("hsm-ccccccccccc", first.Address, first.Port, "c");
        HsmPlace.Keep(site.Layout.Hsm(site.Hsm.Deployed.Id), [first]);
        await watch.RefreshAsync(Cancel);
        Assert.Empty(watch.Findings);

        HsmPlace.Keep(site.Layout.Hsm(site.Hsm.Deployed.Id), [first, second]);
        Assert.Equal(FindingKind.ClockWrong, (await FindAsync(watch)).Kind);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    // One port answers for all other machines.
    private static ScriptedPort AddOthers(MachineFolder machine, IPAddress own, IPAddress other, params string[] names)
    {
        var (key, certificate) = MemberFiles.GenerateIdentity("other", other);
        var member = new Machine("a", "a", $"{own}", certificate, "store") { Stage = MachineStage.Member };
        machine.AddMember(member.Address);
        machine.List.SaveAndTrust([member, .. names.Select(name => member with { Name = name, Address = $"{other}" })]);
        return new(other, MachinePort.Port, certificate, key);
    }

    // A busy machine can miss an answer.
    private static async Task<Finding> FindAsync(PeerWatch watch)
    {
        await Waiting.UntilAsync(async () =>
        {
            await watch.RefreshAsync(Cancel);
            return watch.Findings is not [];
        });
        return Assert.Single(watch.Findings);
    }
}
