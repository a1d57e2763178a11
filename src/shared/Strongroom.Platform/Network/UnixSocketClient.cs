using System.ComponentModel;
using System.Net.Sockets;

namespace Strongroom.Files;

/// <summary>Connects to a <see cref="UnixSocketServer"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class UnixSocketClient
{
    /// <summary>Returns null if no process listens at the path. Blocks while the server's backlog is full.</summary>
    public static Socket? TryConnect(string path)
    {
        var socket = CreateSocket();
        try
        {
            using var address = new UnixSocketAddress(path);
            socket.Connect(address);
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }

    /// <summary>Opens a connection that the caller must dispose.</summary>
    /// <exception cref="SocketException">No process listens at the path, or its backlog is full.</exception>
    public static async Task<Socket> ConnectAsync(string path, CancellationToken cancel)
    {
        var socket = CreateSocket();
        try
        {
            using var address = new UnixSocketAddress(path);
            await socket.ConnectAsync(address, cancel).ConfigureAwait(false);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Sends one request, and returns all that the server sends. The request must mark its own end, because the connection stays open.</summary>
    /// <exception cref="SocketException">No process listens at the path, or its backlog is full.</exception>
    /// <exception cref="IOException">The connection broke.</exception>
    public static async Task<byte[]> AskAsync(string path, byte[] request, CancellationToken cancel)
    {
        using var socket = await ConnectAsync(path, cancel).ConfigureAwait(false);
        using var stream = new NetworkStream(socket);
        using var answer = new MemoryStream();
        await stream.WriteAsync(request, cancel).ConfigureAwait(false);
        await stream.CopyToAsync(answer, cancel).ConfigureAwait(false);
        return answer.ToArray();
    }

    /// <summary>Like <see cref="AskAsync"/>, but blocks and needs no other thread. The limit applies to connecting, and to each write and read.</summary>
    public static byte[] Ask(string path, byte[] request, TimeSpan limit)
    {
        using var socket = CreateSocket();
        socket.ReceiveTimeout = (int)limit.TotalMilliseconds;
        socket.SendTimeout = (int)limit.TotalMilliseconds;
        using var address = new UnixSocketAddress(path);
        socket.Connect(address);
        using var stream = new NetworkStream(socket);
        using var answer = new MemoryStream();
        stream.Write(request);
        stream.CopyTo(answer);
        return answer.ToArray();
    }

    private static Socket CreateSocket() => new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
}
