using System.Net.Security;
using System.Net.Sockets;

namespace Strongroom.Client.Connections;

/// <summary>TLS over a socket that this stream owns.</summary>
internal sealed class TlsSocketStream(Socket socket) : SslStream(new NetworkStream(socket, ownsSocket: true))
{
    /// <summary>Closes the socket with a TCP reset. After a normal close, the system would still deliver the bytes that it has not sent.</summary>
    public void Reset() => socket.Close(timeout: 0);

    /// <summary>Ends a blocking read, so that closing the socket does not make .NET reset the connection.</summary>
    public void ShutDown()
    {
        try
        {
            socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The connection has already ended.
        }
    }
}
