using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;

namespace Strongroom.Aws.Serving;

/// <summary>
/// The load balancers that name their clients with a <see cref="ProxyHeader"/>. Each of their connections must have one. If it were optional, a client could
/// send its own header through a balancer that adds none.
/// </summary>
public sealed class ListedProxies(DeploymentRecords records, ILogger log)
{
    private static readonly TimeSpan HeaderWithin = TimeSpan.FromSeconds(5);

    /// <summary>Parses a network in CIDR notation, or one address in canonical form. Null for other text.</summary>
    public static IPNetwork? Parse(string text)
    {
        if (IPNetwork.TryParse(text, out var network))
        {
            return network;
        }

        return IPAddress.TryParse(text, out var address) && address.ToString() == text ? new IPNetwork(address, 8 * address.GetAddressBytes().Length) : null;
    }

    public static IPNetwork[] ReadNetworks(RecordSet all)
    {
        var entries = Setting.Read(all, Setting.Proxies)?.Split(',') ?? [];
        return [.. entries.Select(Parse).OfType<IPNetwork>()];
    }

    /// <summary>Returns the address of a connection's client. Reads the header if the peer is listed.</summary>
    /// <returns>Null if the connection must be closed.</returns>
    public async Task<IPEndPoint?> FindClientAsync(IPEndPoint peer, Stream connection)
    {
        if (!IsListed(peer.Address))
        {
            return peer;
        }

        try
        {
            using var deadline = new CancellationTokenSource(HeaderWithin);
            return await ProxyHeader.ReadAsync(connection, deadline.Token) ?? peer;
        }
        catch (Exception failed) when (failed is IOException or OperationCanceledException)
        {
            var hasPeerClosed = failed is EndOfStreamException or ConnectionResetException;
            if (!hasPeerClosed)
            {
                log.NoProxyHeader(peer.Address);
            }

            return null;
        }
    }

    /// <summary>Kestrel middleware that replaces a listed balancer's address with that of its client.</summary>
    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        if (await FindClientAsync((IPEndPoint)connection.RemoteEndPoint!, connection.Transport.Input.AsStream(leaveOpen: true)) is { } client)
        {
            connection.RemoteEndPoint = client;
            await next(connection);
        }
    }

    private bool IsListed(IPAddress peer)
    {
        try
        {
            return Array.Exists(ReadNetworks(records.Read()), network => network.Contains(peer));
        }
        catch (Exception unreadable) when (unreadable is IdentityException or IOException or UnauthorizedAccessException)
        {
            return false; // This is safe, because no request is authenticated while the records can't be read.
        }
    }
}
