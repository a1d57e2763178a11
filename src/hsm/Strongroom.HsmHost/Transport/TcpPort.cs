using System.Net;
using System.Net.Sockets;

namespace Strongroom.HsmHost.Transport;

internal static class TcpPort
{
    private const int Backlog = 1024;

    /// <param name="configure">Sets options, which accepted sockets inherit.</param>
    /// <exception cref="IOException">The HSM can't listen on the address.</exception>
    public static Socket Listen(IPEndPoint endPoint, Action<Socket>? configure = null)
    {
        var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            configure?.Invoke(socket);
            socket.Bind(endPoint);
            socket.Listen(Backlog);
            return socket;
        }
        catch (SocketException e)
        {
            socket.Dispose();
            throw new IOException($"The HSM can't listen on {endPoint}: {e.Message.ToLowerInvariant()}.", e);
        }
    }
}
