using System.Globalization;
using System.Net;
using System.Net.Security;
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
        var (options, hasLearnedFile) = Read(path, cluster, entry => (ReadOptions(entry), entry["learned_file"] is not null));
        var fullPath = Path.GetFullPath(path);

        // Prefer the keys and addresses that clients have learned from the cluster since the file was written.
        if (hasLearnedFile && options.ClusterId is { } id && FollowedCluster.Find(path, id) is { } followed)
        {
            return options with { Trust = followed.Trust, Hsms = ResolveHsms(followed.Read().Hsms) };
        }

        ClusterTrust ReadTrustAgain() => Read(fullPath, options.ClusterId, ReadTrust);
        return options with { Trust = options.Trust.RenewedBy(_ => Task.FromResult(ReadTrustAgain())) };
    }

    public static T Read<T>(string path, string? cluster, Func<JsonNode, T> read) => Parse(path, root => read(SelectCluster(root, path, cluster)));

    public static DnsEndPoint[] ReadAddresses(JsonNode hsms, string hostMember)
    {
        var enabled = hsms.AsArray().Where(hsm => (bool?)hsm!["enable"] ?? true);
        return [.. enabled.Select(hsm => new DnsEndPoint(ReadText(hsm!, hostMember)!, ParsePort(hsm!["port"])))];
    }

    /// <exception cref="InvalidDataException">The file does not have the content that <paramref name="read"/> expects.</exception>
    public static T Parse<T>(string path, Func<JsonNode, T> read)
    {
        if (new FileInfo(path) is { Exists: true, Length: > MaxSize })
        {
            throw new InvalidDataException($"{path} is larger than {MaxSize} bytes.");
        }

        try
        {
            return read(SavedJson.ReadNode(path)!);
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

    private static JsonNode SelectCluster(JsonNode root, string path, string? id)
    {
        var entries = root["clusters"]!.AsArray().OfType<JsonNode>();
        JsonNode[] matches = [.. entries.Where(entry => id is null || ReadText(entry["cluster"] ?? entry, "cluster_id") == id)];
        var detail = id is null ? "; specify the id of one of them" : $" with the id {id}";
        return matches is [var only] ? only : throw new InvalidDataException($"{path} has {matches.Length} clusters{detail}.");
    }

    private static ClusterTrust ReadTrust(JsonNode entry)
    {
        var cluster = entry["cluster"] ?? entry;
        var caMember = entry["cluster"] is null ? "ca_file" : "hsm_ca_file";
        var key = ReadText(cluster, "cluster_key_sha256");
        var caFile = ReadText(cluster, caMember)!;
        return key is null ? ClusterTrust.FromFile(caFile, key) : ClusterTrust.FromFile(caFile, key, ReadText(cluster, "next_cluster_key_sha256"));
    }

    private static HsmClientOptions ReadOptions(JsonNode entry)
    {
        // CloudHSM's format nests the values under "cluster", and names some of them differently.
        var isCloudHsmFormat = entry["cluster"] is not null;
        var cluster = entry["cluster"] ?? entry;
        var hsmsMember = isCloudHsmFormat ? "servers" : "hsms";
        var hostMember = isCloudHsmFormat ? "hostname" : "address";
        return new()
        {
            ClusterId = ReadText(cluster, "cluster_id"),
            Hsms = ResolveHsms(ReadAddresses(cluster[hsmsMember]!, hostMember)),
            Zone = ReadText(cluster, "zone"),
            TriesAgain = cluster["options"] is not JsonObject options || ReadText(options, "retry_mode") != "off",
            Trust = ReadTrust(entry),
            ClientCertificate = ReadClientCertificate(cluster),
        };
    }

    private static SslStreamCertificateContext? ReadClientCertificate(JsonNode cluster)
    {
        var certificate = ReadText(cluster, "client_cert_hsm_tls_path") ?? ReadText(cluster, "client_cert_path");
        string? KeyPath() => ReadText(cluster, "client_key_hsm_tls_path") ?? ReadText(cluster, "client_key_path");
        return certificate is null ? null : ClientCertificateFile.Read(certificate, KeyPath());
    }

    // Leaves out the HSMs whose names can't be resolved. Throws if that leaves none.
    private static IPEndPoint[] ResolveHsms(IReadOnlyList<DnsEndPoint> hsms)
    {
        var addresses = new List<IPEndPoint>();
        SocketException? lastFailure = null;
        foreach (var hsm in hsms)
        {
            try
            {
                addresses.Add(NamedEndPoint.Resolve(hsm.Host, hsm.Port));
            }
            catch (SocketException error)
            {
                lastFailure = error;
            }
        }

        return addresses.Count == 0 && lastFailure is not null ? throw lastFailure : [.. addresses];
    }

    // Some tools write the port as a string.
    private static int ParsePort(JsonNode? port) => port is null ? DefaultPort : int.Parse(port.ToString(), NumberStyles.None, CultureInfo.InvariantCulture);

    private static string? ReadText(JsonNode node, string name) => (string?)node[name] is { Length: > 0 } text ? text : null;
}
