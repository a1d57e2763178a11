using System.Net.Sockets;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Files;

namespace Strongroom.ServiceHost.Development;

/// <summary>Passes TLS connections on the HTTP port to the HSM, still encrypted. So one published port of a container is enough for all clients.</summary>
/// <param name="started">Waits until the deployment serves.</param>
internal sealed class HsmRelay(Layout layout, Func<Task> started)
{
    // RFC 8446 5.1. No HTTP request begins with this byte.
    private const byte TlsHandshake = 22;

    /// <summary>Returns the configuration for a client that reaches this port at <paramref name="host"/>.</summary>
    /// <param name="authorityFile">Where the client stores the CA's certificate.</param>
    public static JsonObject ConfigurationFor(Layout layout, HostString host, string authorityFile)
    {
        var cluster = SavedJson.ReadNode(ClientConfiguration.PathIn(layout))!["clusters"]![0]!.DeepClone();
        (cluster["ca_file"], cluster["hsms"]) = (
            authorityFile,
            new JsonArray(new JsonObject { ["address"] = host.Host.Trim('[', ']'), ["port"] = host.Port ?? 80 })
        );
        return new JsonObject { ["clusters"] = new JsonArray(cluster) };
    }

    public async Task AcceptAsync(ConnectionContext connection, ConnectionDelegate http)
    {
        var (input, output) = (connection.Transport.Input, connection.Transport.Output);
        try
        {
            var first = (await input.ReadAsync()).Buffer;
            var isTls = first.FirstSpan is [TlsHandshake, ..];
            input.AdvanceTo(first.Start);
            if (!isTls)
            {
                await http(connection);
                return;
            }

            await started();
            var cluster = new KmsFiles(layout).Read()?.Cluster;
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(connection.ConnectionClosed);
            var address = DeploymentFile.Read(layout).Hsms.First(one => one.Cluster == cluster).Address;
            await using var hsm = await new Outgoing().ConnectAsync(new(address, HsmAddress.Port), ended.Token);
            Task[] directions = [input.CopyToAsync(hsm, ended.Token), hsm.CopyToAsync(output.AsStream(), ended.Token)];
            await Task.WhenAny(directions);
            await ended.CancelAsync();
            await Task.WhenAll(directions);
        }
        catch (Exception closed) when (closed is IOException or SocketException or OperationCanceledException)
        {
            // One side has left. Clients of the HSM connect again by themselves.
        }
    }
}
