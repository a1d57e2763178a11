using System.Net.Sockets;
using Strongroom.Files;

namespace Strongroom.Manage.Tests.Deployment.Servers.ControlPlane;

/// <summary>Connections that send nothing. The control plane serves at most 256 at once, so the others must fit into the socket's backlog.</summary>
internal sealed class IdleCallers : IDisposable
{
    private const int Count = 400;

    private readonly List<Socket> _sockets = [];

    /// <exception cref="SocketException">The backlog is full.</exception>
    public static async Task<IdleCallers> ConnectAsync(string path, CancellationToken cancel)
    {
        var callers = new IdleCallers();
        while (callers._sockets.Count < Count)
        {
            callers._sockets.Add(await UnixSocketClient.ConnectAsync(path, cancel));
        }

        return callers;
    }

    public void Dispose() => _sockets.ForEach(socket => socket.Dispose());
}
