using System.Globalization;
using System.Net;
using System.Net.Security;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Configuration;

/// <summary>The cluster at the addresses that a configure tool was given. The tool has asked the cluster for its id and key.</summary>
/// <param name="Id">The id that the HSM reports, cluster-….</param>
/// <param name="KeySha256">The hash of the key in the HSM's certificate, which the customer's CA validates.</param>
internal sealed record ConfiguredCluster(string Id, string KeySha256, string CaFile, HostAndPort[] Hsms)
{
    public static bool NamesCluster(ParseResult parsed) =>
        parsed.GetValue(ConfigureOptions.Addresses) is { Length: > 0 } || parsed.GetValue(ConfigureOptions.ClusterId) is not null;

    /// <summary>Connects to the HSMs in the options, and reads the cluster's id, key and other HSMs.</summary>
    /// <param name="configured">Supplies the CA and client certificate if the options have none. May be null.</param>
    /// <exception cref="CommandRefusedException">The HSM belongs to another cluster than the one in the options.</exception>
    public static async Task<ConfiguredCluster> FindAsync(ParseResult parsed, JsonObject? configured, CancellationToken cancel)
    {
        var clusterId = parsed.GetValue(ConfigureOptions.ClusterId);
        var addresses = parsed.GetValue(ConfigureOptions.Addresses) is { Length: > 0 } given
            ? [.. given.Select(ParseAddress)]
            : await ClusterDirectory.FetchAddressesAsync(
                clusterId!,
                parsed.GetValue(ConfigureOptions.Region),
                parsed.GetValue(ConfigureOptions.Endpoint),
                cancel
            );
        var caFile = Path.GetFullPath(
            parsed.GetValue(ConfigureOptions.CaFile) ?? (string?)configured?["hsm_ca_file"] ?? (string?)configured?["ca_file"] ?? DefaultPaths.CustomerCa
        );
        var trust = new ClusterConfiguration(ClusterId: null, caFile, KeySha256: null, addresses).LoadTrust();
        var clientCertificate = LoadClientCertificate(parsed, configured);
        var probe = await ProbeAsync(addresses, trust, clientCertificate, cancel);
        if (clusterId is not null && clusterId != probe.ClusterId)
        {
            throw new CommandRefusedException($"The HSM serves {probe.ClusterId}, not {clusterId}");
        }

        var others = await FindOthersAsync(addresses, trust, clientCertificate, cancel);
        return new ConfiguredCluster(probe.ClusterId, probe.KeySha256, caFile, [.. addresses, .. others]);
    }

    /// <summary>Whether an entry in the file may be this cluster: it has no id, and it accepts this key.</summary>
    public bool MayMatch(JsonObject cluster) => ConfigurationFile.IdOf(cluster) is null && ConfiguredKeys.Of(cluster).Accepts(KeySha256);

    public void WriteTo(JsonObject cluster, Component component, ParseResult parsed)
    {
        var keys = ConfiguredKeys.Of(cluster);
        if (!keys.Accepts(KeySha256))
        {
            throw new CommandRefusedException(
                $"{Id} is already configured with another key: SHA-256 {keys}; this HSM has {KeySha256}. If the cluster was created again, remove it first: {component.Tool} remove-cluster --cluster-id {Id}"
            );
        }

        cluster["cluster_id"] = Id;
        ConfiguredKeys.Pin(cluster, KeySha256);

        // Only the PKCS#11 library's format has the cluster directly in the array. CloudHSM's format nests it.
        if (cluster.Parent is JsonArray)
        {
            cluster["ca_file"] = CaFile;
            cluster["hsms"] = new JsonArray([.. Hsms.Select(address => new JsonObject { ["address"] = address.Host, ["port"] = address.Port })]);
            cluster.Remove("hsm_ca_file");
            cluster.Remove("servers");
        }
        else
        {
            cluster["hsm_ca_file"] = CaFile;
            cluster["servers"] = new JsonArray([
                .. Hsms.Select(address => new JsonObject
                {
                    ["hostname"] = address.Host,
                    ["port"] = address.Port,
                    ["enable"] = true,
                }),
            ]);
            cluster.Remove("ca_file");
            cluster.Remove("hsms");
        }

        ChangeSettings(cluster, component, parsed);
    }

    /// <summary>Applies the options to a cluster. A new CA must validate the cluster's certificate.</summary>
    public static async Task ChangeAsync(JsonObject cluster, Component component, ParseResult parsed, CancellationToken cancel)
    {
        if (parsed.GetValue(ConfigureOptions.CaFile) is { } given)
        {
            var caFile = Path.GetFullPath(given);
            var isLibraryFormat = cluster["hsms"] is not null;
            var hsms = CliConfiguration.ReadAddresses(cluster[isLibraryFormat ? "hsms" : "servers"] as JsonArray ?? [], isLibraryFormat);
            var keys = ConfiguredKeys.Of(cluster);
            var configuration = new ClusterConfiguration(ClusterId: null, caFile, keys.PresentKey, hsms) { NextKeySha256 = keys.NextKey };
            await ProbeAsync(hsms, configuration.LoadTrust(), LoadClientCertificate(parsed, cluster), cancel);
            cluster[isLibraryFormat ? "ca_file" : "hsm_ca_file"] = caFile;
        }

        ChangeSettings(cluster, component, parsed);
    }

    private static void ChangeSettings(JsonObject cluster, Component component, ParseResult parsed)
    {
        var hasCertificate = parsed.GetValue(ConfigureOptions.ClientCertificate) is not null;
        var hasKey = parsed.GetValue(ConfigureOptions.ClientKey) is not null;
        if (hasCertificate != hasKey)
        {
            throw new CommandRefusedException($"{ConfigureOptions.ClientCertificate.Name} and {ConfigureOptions.ClientKey.Name} go together");
        }

        SetFile(ConfigureOptions.ClientCertificate, "client_cert_path", replaces: "client_cert_hsm_tls_path");
        SetFile(ConfigureOptions.ClientKey, "client_key_path", replaces: "client_key_hsm_tls_path");

        if (parsed.GetValue(ConfigureOptions.NextKey) is { } next)
        {
            ConfiguredKeys.AcceptNext(cluster, next);
        }

        if (cluster["options"] is not JsonObject options)
        {
            options = new JsonObject();
            cluster["options"] = options;
        }

        foreach (var toggle in ConfigureOptions.Switches(component))
        {
            toggle.Apply(parsed, options);
        }

        if (parsed.GetValue(ConfigureOptions.RetryMode) is { } mode)
        {
            options["retry_mode"] = mode;
        }

        if (component == Component.Pkcs11 && parsed.GetValue(ConfigureOptions.KeyTypes) is { Length: > 0 } types)
        {
            cluster.Remove("key_types");
            if (!types.Contains("ALL"))
            {
                cluster["key_types"] = new JsonArray([.. types.Select(type => (JsonNode)type)]);
            }
        }

        void SetFile(Option<string?> option, string setting, string replaces)
        {
            if (parsed.GetValue(option) is { } path)
            {
                cluster[setting] = File.Exists(path) ? Path.GetFullPath(path) : throw new CommandRefusedException($"{option.Name}: there is no file {path}");
                cluster.Remove(replaces);
            }
        }
    }

    // A cluster that requires mTLS shows its key only to clients that present a certificate.
    private static SslStreamCertificateContext? LoadClientCertificate(ParseResult parsed, JsonObject? cluster)
    {
        if (parsed.GetValue(ConfigureOptions.ClientCertificate) is { } certificate)
        {
            return ClusterConfiguration.ReadClientCertificate(new MtlsFiles(certificate, parsed.GetValue(ConfigureOptions.ClientKey)));
        }

        return cluster is not null && MtlsFiles.Of(cluster) is { } files ? ClusterConfiguration.ReadClientCertificate(files) : null;
    }

    // All HSMs of a cluster have the same key, so the first answer is sufficient. The other addresses may belong to HSMs that are down.
    private static async Task<ClusterProbe> ProbeAsync(
        HostAndPort[] addresses,
        ClusterTrust trust,
        SslStreamCertificateContext? client,
        CancellationToken cancel
    )
    {
        HsmUnreachableException? lastFailure = null;
        foreach (var address in HostAndPort.ResolveAny(addresses))
        {
            try
            {
                return await ClusterProbe.AskAsync(address, trust, client, cancel);
            }
            catch (HsmUnreachableException e)
            {
                lastFailure = e;
            }
        }

        throw lastFailure ?? (Exception)new CommandRefusedException("The cluster has no HSM whose key could be read");
    }

    // Returns the cluster's other HSMs. The file lists them too, so that programs start while the given HSMs are down.
    private static async Task<HostAndPort[]> FindOthersAsync(
        HostAndPort[] addresses,
        ClusterTrust trust,
        SslStreamCertificateContext? client,
        CancellationToken cancel
    )
    {
        IPEndPoint[] given = [.. HostAndPort.ResolveAny(addresses)];
        await using var cluster = new HsmClient(
            new HsmClientOptions
            {
                ClusterId = null,
                Hsms = given,
                Trust = trust,
                ClientCertificate = client,
                FollowCluster = false,
                Application = "configure",
            }
        );
        var reply = await cluster.CallAsync<ListHsmsRequest, ListHsmsReply>(new(), cancel);
        var members = reply.Hsms.Select(hsm => new IPEndPoint(IPAddress.Parse(hsm.Address), (int)hsm.Port)).ToArray();

        if (!members.Intersect(given).Any())
        {
            return []; // The given addresses are a tunnel or NAT. Clients may not reach the members' own addresses.
        }

        var others = members.Except(given).Take(ClusterLimits.MaxHsms - addresses.Length);
        return [.. others.Select(hsm => new HostAndPort(hsm.Address.ToString(), hsm.Port))];
    }

    private static HostAndPort ParseAddress(string text)
    {
        if (IPAddress.TryParse(text, out _))
        {
            return new HostAndPort(text, HostAndPort.DefaultPort);
        }

        if (IPEndPoint.TryParse(text, out var endpoint))
        {
            return new HostAndPort(endpoint.Address.ToString(), endpoint.Port);
        }

        var colon = text.LastIndexOf(':');
        if (colon > 0 && ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port > 0)
        {
            return new HostAndPort(text[..colon], port);
        }

        return new HostAndPort(text, HostAndPort.DefaultPort);
    }
}
