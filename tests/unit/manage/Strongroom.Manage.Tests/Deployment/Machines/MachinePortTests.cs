using System.Net;
using System.Net.Sockets;
using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Manage.Tests.Deployment.Machines;

public sealed class MachinePortTests
{
    [Theory]
    [InlineData(503, "busy\nwait\nlonger", Problem.Unavailable, "busy", "wait\nlonger")]
    [InlineData(400, "refused", Problem.Rejected, "refused", null)]
    [InlineData(200, "null", Problem.Unavailable, "does not answer: it is empty", null)]
    [InlineData(200, "{", Problem.Unavailable, "no firewall closes port 2227", null)]
    public async Task Refusal_says_whether_a_repetition_can_succeed(int status, string body, Problem problem, string cause, string? remedy)
    {
        var address = HsmAddress.Choose(new HashSet<string>(), MachinePort.Port);
        var (key, certificate) = MemberFiles.GenerateIdentity("b", address);
        await using var server = new ScriptedPort(address, MachinePort.Port, certificate, key) { Answer = (status, body) };
        var port = new MachinePort(address, MachinePort.PinOf(certificate));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() =>
            port.AskAsync("join", "question", MachineJson.Default.String, MachineJson.Default.String, TestContext.Current.CancellationToken)
        );

        Assert.Equal(problem, refusal.Problem);
        Assert.Contains(cause, refusal.Message);
        Assert.Equal(remedy, refusal.Remedy);
        Assert.Equal("\"question\"", server.Requests.First().Body);
    }

    [Fact]
    public void Served_ports_include_those_for_clients_unless_the_endpoint_cannot_be_read()
    {
        using var machine = new MachineFolder();
        var files = new EndpointFiles(machine.Layout);
        var services = RecordSet
            .Empty.With(ServiceSettings.Kind, new ServiceSettings(ServiceSettings.Vault, "a", 8201))
            .With(ServiceSettings.Kind, new ServiceSettings(ServiceSettings.Kmip, "a", 5697));
        files.CreateFolder();
        files.Records.Update(local => local with { Committed = services });

        files.Write(new EndpointRecord(EndpointRecord.CurrentFormat, "127.0.0.1", 4443, "xx-west-1", PlainHttp: true));
        Assert.Equal("2223 2227 2379 2380 9224 4443 8201 5697", string.Join(' ', MachinePort.ListServedPorts(machine.Layout)));

        File.WriteAllText(files.RecordFile, "{");
        Assert.Equal("2223 2227 2379 2380", string.Join(' ', MachinePort.ListServedPorts(machine.Layout)));
    }

    [Fact]
    public async Task Closed_ports_are_asked_for_by_name_and_only_the_listed_machine_is_believed()
    {
        var cancel = TestContext.Current.CancellationToken;
        var address = HsmAddress.Choose(new HashSet<string>(), MachinePort.Port);
        var (key, certificate) = MemberFiles.GenerateIdentity("b", address);
        await using var server = new ScriptedPort(address, MachinePort.Port, certificate, key);
        server.Answer = (200, "[2380]");
        var listed = MachineFolder.Named('b') with { Address = $"{address}", Certificate = certificate };
        var replaced = listed with { Certificate = MemberFiles.GenerateIdentity("b", address).Certificate };

        var closed = await MachinePort.AskForClosedPortsAsync(listed, "c", cancel);

        Assert.Equal(2380, Assert.Single(closed!));
        Assert.Equal("/closed-ports?machine=c", server.Requests.First().Path);
        Assert.Null(await MachinePort.AskForClosedPortsAsync(replaced, "c", cancel));

        server.Answer = (200, "\"not a time\"");
        Assert.Null(await MachinePort.FindTimeAsync(listed, cancel));

        server.Answer = (200, "[2380]".PadRight((256 << 10) + 1));
        Assert.Null(await MachinePort.AskForClosedPortsAsync(listed, "c", cancel));

        // A cancelled command must not conclude that the machine is silent.
        var cancelled = new CancellationToken(canceled: true);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => MachinePort.FindStateAsync(listed, cancelled));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => MachinePort.KnockAsync(listed.Address, MachinePort.Port, cancelled));
    }

    [Fact]
    public async Task Machine_that_refuses_a_connection_does_not_count_as_unreachable()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var port = ((IPEndPoint)socket.LocalEndPoint!).Port;
        Assert.Equal(PortState.Closed, await MachinePort.KnockAsync("127.0.0.1", port, cancel));
        Assert.Equal(port, Assert.Single(await MachinePort.FindClosedPortsAsync("127.0.0.1", [port], cancel)));

        socket.Listen();
        Assert.Equal(PortState.Open, await MachinePort.KnockAsync("127.0.0.1", port, cancel));
        Assert.Empty(await MachinePort.FindClosedPortsAsync("127.0.0.1", [port], cancel));
    }
}
