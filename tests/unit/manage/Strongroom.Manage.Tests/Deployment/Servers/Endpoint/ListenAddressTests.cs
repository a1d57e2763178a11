using System.Net;
using System.Net.Sockets;
using Strongroom.Deployment;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Manage.Tests.Deployment.Servers.Endpoint;

public sealed class ListenAddressTests
{
    /// <summary>A server that moves to an address that is not this machine's would be unreachable.</summary>
    [Fact]
    public void Address_of_another_machine_is_refused_even_with_the_current_port() =>
        Assert.Throws<RefusalException>(() => ListenAddress.RequireFree(IPEndPoint.Parse("192.0.2.1:8443"), "127.0.0.1:8443"));

    [Fact]
    public void A_port_is_free_unless_another_program_has_it()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var taken = (IPEndPoint)other.LocalEndpoint;
        Assert.Throws<RefusalException>(() => ListenAddress.RequireFree(taken, "127.0.0.1:1"));
        ListenAddress.RequireFree(taken, taken.ToString());
        ListenAddress.RequireFree(taken, $"0.0.0.0:{taken.Port}");
        Assert.Throws<RefusalException>(() => ListenAddress.RequireFree(taken, null));
        ListenAddress.RequireFree(new(IPAddress.Loopback, 0), null);
    }

    [Fact]
    public async Task Listener_is_awaited_at_its_own_address_for_ten_seconds()
    {
        using var listener = new TcpListener(TestHsm.RandomLoopback(), 0);
        listener.Start();
        var (listens, time) = ((IPEndPoint)listener.LocalEndpoint, new HurriedTime());

        Assert.False(await ListenAddress.AwaitListenerAsync($"{listens.Address}:1", time, TestContext.Current.CancellationToken));

        Assert.Equal(14, time.GetTimestamp());
        Assert.True(await ListenAddress.AwaitListenerAsync($"{listens}", TimeProvider.System, TestContext.Current.CancellationToken));
    }
}
