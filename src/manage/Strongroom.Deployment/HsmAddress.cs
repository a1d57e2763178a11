using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;

namespace Strongroom.Deployment;

/// <summary>The address at which an HSM on this machine serves. The CloudHSM API shows it as EniIp.</summary>
public static class HsmAddress
{
    public const int Port = Ports.Hsm;
    public const int MetricsPort = Ports.HsmMetrics;
    private const int Tries = 64;

    // 224.0.0.0/4 is multicast (RFC 5771). 240.0.0.0/4 is reserved, and contains the broadcast address.
    private const int FirstMulticastOctet = 224;

    /// <summary>Throws if a new HSM can't serve at an address.</summary>
    /// <param name="taken">The addresses of the deployment's other HSMs, including HSMs that don't run now.</param>
    public static void Check(IPAddress address, IReadOnlySet<string> taken)
    {
        var isAny = address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);
        var isIPv4 = address.AddressFamily == AddressFamily.InterNetwork;
        if (isAny || address.IsIPv6Multicast || (isIPv4 && address.GetAddressBytes()[0] >= FirstMulticastOctet))
        {
            throw new RefusalException($"{address} is not a unicast address.", Problem.AddressUnusable);
        }

        if (taken.Contains(address.ToString()))
        {
            throw new RefusalException($"{address} is the address of another HSM.", Problem.AddressUnusable);
        }

        foreach (var port in (int[])[Port, MetricsPort])
        {
            if (FindBindError(address, port) is { } error)
            {
                throw new RefusalException($"An HSM can't serve on {address}, port {port}: {error.Message}", Problem.AddressUnusable, inner: error);
            }
        }
    }

    /// <summary>Refuses an address that the other machines of a cluster and their clients could not use.</summary>
    /// <param name="address">Null stands for a loopback address.</param>
    public static void RequireReachable(DeployedCluster cluster, IPAddress? address)
    {
        var isOnNetwork = cluster.Member is { } machine && !IPAddress.IsLoopback(IPAddress.Parse(machine.Address));
        if (isOnNetwork && (address is null || IPAddress.IsLoopback(address)))
        {
            throw new RefusalException(
                $"The other machines of {cluster.Cluster} can't reach an HSM on a loopback address. Give it an address of this machine that no other HSM has.",
                Problem.AddressUnusable
            );
        }
    }

    /// <summary>Chooses an address from 127.16.0.0 to 127.250.255.255 that is not in <paramref name="taken"/> and whose two ports are free now.</summary>
    public static IPAddress Choose(IReadOnlySet<string> taken) => Choose(taken, Port, MetricsPort);

    /// <summary>Chooses a random loopback address that is not taken, and on which these ports are free.</summary>
    internal static IPAddress Choose(IReadOnlySet<string> taken, params int[] ports)
    {
        for (var i = 0; i < Tries; i++)
        {
            var address = new IPAddress([
                127,
                (byte)RandomNumberGenerator.GetInt32(16, 251),
                (byte)RandomNumberGenerator.GetInt32(256),
                (byte)RandomNumberGenerator.GetInt32(1, 255),
            ]);
            if (!taken.Contains(address.ToString()) && ports.All(port => FindBindError(address, port) is null))
            {
                return address;
            }
        }

        throw new RefusalException(
            $"No loopback address has its ports {string.Join(" and ", ports)} free: {Tries} were tried in 127.16.0.0 to 127.250.255.255.",
            Problem.PortsTaken,
            $"{ports[0]}"
        );
    }

    /// <summary>Returns why a server can't listen there now; null if it can.</summary>
    public static SocketException? FindBindError(IPAddress address, int port)
    {
        using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(address, port));
            return null;
        }
        catch (SocketException error)
        {
            return error;
        }
    }
}
