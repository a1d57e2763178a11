using System.Net;
using System.Net.Sockets;
using Strongroom.Deployment;
using Strongroom.Deployment.Machines;

namespace Strongroom.Manage.Tests.Deployment.Machines;

public sealed class RoundTripTests
{
    [Theory]
    [InlineData(260, "0.3 ms")]
    [InlineData(9_900, "9.9 ms")]
    [InlineData(10_000, "10 ms")]
    [InlineData(1_234_000, "1,234 ms")]
    public void Only_short_times_have_a_decimal(int microseconds, string text) =>
        Assert.Equal(text, RoundTrip.FormatTime(TimeSpan.FromMicroseconds(microseconds)));

    [Fact]
    public async Task Machine_that_refuses_connections_has_no_round_trip()
    {
        var cancel = TestContext.Current.CancellationToken;
        var address = HsmAddress.Choose(new HashSet<string>(), MachinePort.Port);
        using var stopped = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        stopped.Bind(new IPEndPoint(address, MachinePort.Port));

        Assert.Null(await RoundTrip.MeasureAsync($"{address}", cancel));
        Assert.Null(await RoundTrip.DescribeAsync([MachineFolder.Named('b') with { Address = $"{address}" }], cancel));
    }

    [Fact]
    public async Task Description_names_each_machine_that_answers()
    {
        var cancel = TestContext.Current.CancellationToken;
        var address = HsmAddress.Choose(new HashSet<string>(), MachinePort.Port);
        using var listener = new TcpListener(address, MachinePort.Port);
        listener.Start();

        var described = await RoundTrip.DescribeAsync("bc".Select(name => MachineFolder.Named(name) with { Address = $"{address}" }), cancel);

        Assert.Matches("^a round trip takes [0-9.,]+ ms to b and [0-9.,]+ ms to c$", described?.Text);
        Assert.False(described?.IsTooFar);
        Assert.Null(await RoundTrip.DescribeAsync([], cancel));
    }
}
