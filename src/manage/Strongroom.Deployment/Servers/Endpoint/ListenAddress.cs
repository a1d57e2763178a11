using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Strongroom.Deployment.Servers.Endpoint;

/// <summary>Checks the address at which a server of the deployment is to listen.</summary>
public static class ListenAddress
{
    private static readonly TimeSpan ListenWithin = TimeSpan.FromSeconds(10);

    /// <summary>Waits until the servers have noticed a new setting. Returns false if nothing listens at the address in time.</summary>
    public static async Task<bool> AwaitListenerAsync(string address, TimeProvider time, CancellationToken cancel)
    {
        var wanted = IPEndPoint.Parse(address);
        for (var poll = new PollTimer(ListenWithin, time); !poll.IsOver; await poll.PauseAsync(cancel))
        {
            // Look at the list of listeners, because a test connection would be logged as a failed handshake.
            if (IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Contains(wanted))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Refuses an unusable address. Does not check permissions, because the supervisor's may differ.</summary>
    /// <param name="present">The IP address and port at which the same server listens now. Null if it does not listen.</param>
    /// <exception cref="RefusalException">The address does not belong to this machine, or another program already listens there.</exception>
    public static void RequireFree(IPEndPoint wanted, string? present)
    {
        RequireOwn(wanted.Address);

        // The server itself may use the port, even at another address: a server at 0.0.0.0 uses the port at all addresses.
        var isOwnPort = present is not null && IPEndPoint.Parse(present).Port == wanted.Port;
        if (!isOwnPort && HsmAddress.FindBindError(wanted.Address, wanted.Port)?.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            throw new RefusalException($"Another program already listens at {wanted}.");
        }
    }

    /// <exception cref="RefusalException">The address does not belong to this machine.</exception>
    public static void RequireOwn(IPAddress address)
    {
        if (!IsOwn(address))
        {
            throw new RefusalException($"{address} is not an address of this machine.");
        }
    }

    internal static bool IsOwn(IPAddress address) => HsmAddress.FindBindError(address, 0)?.SocketErrorCode != SocketError.AddressNotAvailable;
}
