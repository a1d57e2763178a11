using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Files;

namespace Strongroom.ServiceHost.Development;

/// <summary>Passes the connections of the HSM's clients from the HTTP port to the HSM, still encrypted.</summary>
internal static class HsmRelay
{
    /// <summary>Returns the configuration for a client that reaches this port at <paramref name="host"/>.</summary>
    /// <param name="authorityFile">Where the client stores the CA's certificate.</param>
    public static JsonObject ConfigurationFor(Layout layout, HostString host, string authorityFile)
    {
        var cluster = SavedJson.ReadNode(ClientConfiguration.PathIn(layout))!["clusters"]![0]!.DeepClone();
        cluster["ca_file"] = authorityFile;
        cluster["hsms"] = new JsonArray(new JsonObject { ["address"] = host.Host.Trim('[', ']'), ["port"] = host.Port ?? 80 });
        return new JsonObject { ["clusters"] = new JsonArray(cluster) };
    }

    /// <summary>Returns when one side has closed the connection.</summary>
    public static async Task RelayAsync(Layout layout, ConnectionContext connection)
    {
        var input = connection.Transport.Input;
        var output = connection.Transport.Output;
        var cluster = new KmsFiles(layout).Read()?.Cluster;
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(connection.ConnectionClosed);
        var address = DeploymentFile.Read(layout).Hsms.First(entry => entry.Cluster == cluster).Address;
        await using var hsm = await new Outgoing().ConnectAsync(new(address, HsmAddress.Port), ended.Token);
        Task[] directions = [input.CopyToAsync(hsm, ended.Token), hsm.CopyToAsync(output.AsStream(), ended.Token)];
        await Task.WhenAny(directions);
        await ended.CancelAsync();
        await Task.WhenAll(directions);
    }
}
