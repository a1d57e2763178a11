using System.Net;
using System.Net.Sockets;

namespace Strongroom.CloudHsmCli.Configuration;

/// <summary>The address of an HSM.</summary>
internal sealed record HostAndPort(string Host, int Port)
{
    public const int DefaultPort = 2223;

    public override string ToString() => $"{Host}:{Port}";

    /// <summary>
    /// Resolves the names of the HSMs. HSMs whose names do not resolve are left out, as in the PKCS#11 library, because an HSM may have
    /// been removed from DNS.
    /// </summary>
    /// <exception cref="CommandRefusedException">None of the names resolves.</exception>
    public static IPEndPoint[] ResolveAny(IReadOnlyList<HostAndPort> hsms)
    {
        IPEndPoint[] found = [.. hsms.Select(hsm => hsm.TryResolve()).OfType<IPEndPoint>()];
        var allFailed = found.Length == 0 && hsms.Count > 0;
        return allFailed ? [hsms[0].Resolve()] : found; // Unlike TryResolve, Resolve throws and gives the cause.
    }

    public IPEndPoint? TryResolve()
    {
        try
        {
            return Resolve();
        }
        catch (CommandRefusedException)
        {
            return null;
        }
    }

    public IPEndPoint Resolve()
    {
        try
        {
            return NamedEndPoint.Resolve(Host, Port);
        }
        catch (SocketException e)
        {
            throw new CommandRefusedException($"The HSM's name {Host} does not resolve: {e.Message}", e);
        }
    }
}
