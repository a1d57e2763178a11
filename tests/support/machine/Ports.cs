using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Strongroom.Tests;

/// <summary>TCP ports for servers that can't choose a free one themselves, or that are started again at the same one.</summary>
internal static class Ports
{
    // Above the range of client ports (ip(7), ip_local_port_range), so that no connection takes the port while no server has it.
    private const int First = 61_000;
    private const int Count = 4_000;

    // A process reserves a port by listening on the same port number at this address, until the process ends. No server uses this address.
    private static readonly IPAddress Claims = IPAddress.Parse("127.0.0.61");
    private static readonly ConcurrentBag<TcpListener> Held = [];

    // Test processes that run at the same time begin at different ports.
    private static int _taken = Environment.ProcessId * 61;

    /// <summary>A port of 127.0.0.1 that nobody listens on, and that no other test was given, nor will be.</summary>
    public static int Free()
    {
        while (true)
        {
            var port = First + (int)((uint)Interlocked.Increment(ref _taken) % Count);
            var claim = new TcpListener(Claims, port);
            using var server = new TcpListener(IPAddress.Loopback, port);
            try
            {
                claim.Start();
                server.Start();
                Held.Add(claim);
                return port;
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                claim.Dispose();
            }
        }
    }
}
