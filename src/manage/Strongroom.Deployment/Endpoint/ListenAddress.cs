using System.Net;
using System.Net.Sockets;

namespace Strongroom.Deployment.Endpoint;

/// <summary>Checks the address at which a server of the deployment is to listen.</summary>
public static class ListenAddress
{
    /// <summary>
    /// Refuses an address at which no program could listen. Does not check whether the supervisor has the permission to listen there,
    /// because the supervisor finds that out itself.
    /// </summary>
    /// <param name="wanted">The new IP address and port.</param>
    /// <param name="present">The IP address and port at which the same server listens now. Null if it does not listen.</param>
    /// <exception cref="RefusalException">The address does not belong to this machine, or another program already listens there.</exception>
    public static void RequireFree(IPEndPoint wanted, string? present)
    {
        switch (HsmAddress.TryBind(wanted.Address, wanted.Port)?.SocketErrorCode)
        {
            case SocketError.AddressNotAvailable:
                throw new RefusalException($"{wanted.Address} is not an address of this machine.");

            // The server itself may use the port, even at another address: a server at 0.0.0.0 uses the port at all addresses.
            case SocketError.AddressAlreadyInUse when present is null || IPEndPoint.Parse(present).Port != wanted.Port:
                throw new RefusalException($"Another program already listens at {wanted}.");
        }
    }
}
