using System.Net;

namespace Strongroom.Client;

/// <summary>
/// The address of an HSM that has a DNS name, for <see cref="HsmClientOptions.Hsms"/>. The client resolves the name again for each new
/// connection.
/// </summary>
/// <param name="host">The HSM's name.</param>
/// <param name="address">The address that the name has now. The client uses it until a look-up returns another one.</param>
/// <param name="port">The HSM's port, usually 2223.</param>
public sealed class NamedEndPoint(string host, IPAddress address, int port) : IPEndPoint(address, port)
{
    /// <summary>The HSM's name.</summary>
    public string Host { get; } = host;

    /// <summary>Tests replace it with a slow name server.</summary>
    internal Func<string, IPAddress[]> LookUp { get; init; } = Dns.GetHostAddresses;

    /// <summary>Resolves a name now. If the host is an IP address, the result is a plain <see cref="IPEndPoint"/>.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">The name does not resolve.</exception>
    public static IPEndPoint Resolve(string host, int port) =>
        IPAddress.TryParse(host, out var address) ? new IPEndPoint(address, port) : new NamedEndPoint(host, Dns.GetHostAddresses(host)[0], port);
}
