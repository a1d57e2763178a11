using System.Net.Sockets;

namespace Strongroom.HsmHost.Transport;

public sealed class InputPollingTests
{
    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 1)]
    [InlineData(3, 3)]
    [InlineData(255, 255)]
    [InlineData(511, 255)]
    public void Polling_becomes_rare_while_no_input_arrives(int emptyWaits, int skippedWaits)
    {
        var address = new UnixDomainSocketEndPoint($"\0{Guid.NewGuid()}");
        using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        socket.Bind(address);
        var (polling, descriptor) = (new InputPolling(), (int)socket.Handle);
        Assert.DoesNotContain(Enumerable.Range(0, emptyWaits), _ => polling.FindsInput(descriptor));

        socket.SendTo([1], address);
        Assert.Equal(skippedWaits, Enumerable.Range(0, 1000).First(_ => polling.FindsInput(descriptor)));
        Assert.True(polling.FindsInput(descriptor));
    }
}
