using DefaultPorts = Strongroom.Deployment.Ports;

namespace Strongroom.Manage.Tests.Deployment;

public sealed class PortsTests
{
    // Firewalls, clients and machines with an earlier release depend on these numbers.
    [Theory]
    [InlineData(2223, DefaultPorts.Hsm)]
    [InlineData(2226, DefaultPorts.Endpoint)]
    [InlineData(2227, DefaultPorts.Machine)]
    [InlineData(2280, DefaultPorts.Console)]
    [InlineData(2379, DefaultPorts.EtcdClient)]
    [InlineData(2380, DefaultPorts.EtcdPeer)]
    [InlineData(2382, DefaultPorts.EtcdPod)]
    [InlineData(4566, DefaultPorts.Development)]
    [InlineData(5696, DefaultPorts.Kmip)]
    [InlineData(8200, DefaultPorts.Vault)]
    [InlineData(9223, DefaultPorts.HsmMetrics)]
    [InlineData(9224, DefaultPorts.ServerMetrics)]
    public void Default_port_keeps_its_released_number(int released, int port) => Assert.Equal(released, port);
}
