using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Files;

namespace Strongroom.Client;

/// <summary>
/// Reads a cluster from the configuration file of the PKCS#11 library. The file has one of two forms: CloudHSM's own form, which
/// configure-pkcs11 writes and which has one object for each cluster, or the form of DIR/client.
/// </summary>
internal static class ClusterConfigurationFile
{
    private const int MaxSize = 1 << 20;
    private const int DefaultPort = 2223;

    public static HsmClientOptions Read(string path, string? cluster)
    {
        var (options, fullPath) = (Read(path, cluster, ReadOptions), Path.GetFullPath(path));
        return options with { Trust = options.Trust.RenewedBy(_ => Task.FromResult(Read(fullPath, options.ClusterId, ReadTrust))) };
    }

    private static T Read<T>(string path, string? cluster, Func<JsonNode, T> read)
    {
        if (new FileInfo(path) is { Exists: true, Length: > MaxSize })
        {
            throw new InvalidDataException($"{path} is larger than {MaxSize} bytes.");
        }

        try
        {
            JsonNode[] known = [.. SavedJson.ReadNode(path)!["clusters"]!.AsArray().OfType<JsonNode>()];
            JsonNode[] wanted = [.. known.Where(entry => cluster is null || Text(entry["cluster"] ?? entry, "cluster_id") == cluster)];
            return wanted is [var only]
                ? read(only)
                : throw new InvalidDataException(
                    $"{path} has {wanted.Length} clusters{(cluster is null ? "; specify the id of one of them" : $" with the id {cluster}")}."
                );
        }
        catch (Exception damaged)
            when (damaged
                    is JsonException
                        or InvalidOperationException
                        or FormatException
                        or NullReferenceException
                        or ArgumentException
                        or OverflowException
                        or CryptographicException
                        or SocketException
            )
        {
            throw new InvalidDataException($"{path} is not valid: {damaged.Message}", damaged);
        }
    }

    private static ClusterTrust ReadTrust(JsonNode entry)
    {
        var (cluster, ca) = entry["cluster"] is { } inner ? (inner, "hsm_ca_file") : (entry, "ca_file");
        return Text(cluster, "cluster_key_sha256") is { } key
            ? ClusterTrust.FromFile(Text(cluster, ca)!, key, Text(cluster, "next_cluster_key_sha256"))
            : ClusterTrust.FromFile(Text(cluster, ca)!, null);
    }

    private static HsmClientOptions ReadOptions(JsonNode entry)
    {
        var (cluster, hsms, host) = entry["cluster"] is { } inner ? (inner, "servers", "hostname") : (entry, "hsms", "address");
        return new()
        {
            ClusterId = Text(cluster, "cluster_id"),
            Hsms = Resolve([.. cluster[hsms]!.AsArray().Where(hsm => (bool?)hsm!["enable"] ?? true).Select(hsm => (Text(hsm!, host)!, Port(hsm!["port"])))]),
            Zone = Text(cluster, "zone"),
            TriesAgain = cluster["options"] is not JsonObject options || Text(options, "retry_mode") != "off",
            Trust = ReadTrust(entry),
            ClientCertificate = (Text(cluster, "client_cert_hsm_tls_path") ?? Text(cluster, "client_cert_path")) is { } certificate
                ? ClientCertificateFile.Read(certificate, Text(cluster, "client_key_hsm_tls_path") ?? Text(cluster, "client_key_path"))
                : null,
        };
    }

    // An HSM that was taken out of DNS is left out, unless it is the only one.
    private static IPEndPoint[] Resolve((string Host, int Port)[] hsms)
    {
        var found = new List<IPEndPoint>();
        SocketException? unknown = null;
        foreach (var (host, port) in hsms)
        {
            try
            {
                found.Add(NamedEndPoint.Resolve(host, port));
            }
            catch (SocketException error)
            {
                unknown = error;
            }
        }

        return found.Count == 0 && unknown is not null ? throw unknown : [.. found];
    }

    // Some tools write the port as a string.
    private static int Port(JsonNode? port) => port is null ? DefaultPort : int.Parse(port.ToString(), NumberStyles.None, CultureInfo.InvariantCulture);

    private static string? Text(JsonNode node, string name) => (string?)node[name] is { Length: > 0 } text ? text : null;
}
