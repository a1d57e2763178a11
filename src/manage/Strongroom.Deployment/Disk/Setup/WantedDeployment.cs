using System.Text.Json;
using System.Text.Json.Serialization;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Deployment.Disk.Setup;

/// <summary>The file that <c>strongroom apply</c> reads. Everything that the file does not mention stays as it is.</summary>
public sealed record WantedDeployment
{
    // Members with a default value use set instead of init. With init, the serializer would replace the default value if the file does not contain the member.
    public WantedEndpoint? Endpoint { get; init; }

    public WantedCluster? Cluster { get; init; }

    /// <summary>Where the backups of each region are stored, by the region's name.</summary>
    public Dictionary<string, WantedRegion> Regions { get; set; } = [];

    /// <summary>Other machines on which the CloudHSM API can create HSMs.</summary>
    public WantedHost[] Hosts { get; set; } = [];

    /// <summary>Prices for <c>strongroom usage show</c>.</summary>
    public PriceList? Prices { get; init; }

    /// <exception cref="RefusalException">The file is not valid. The message says where.</exception>
    public static WantedDeployment Read(string path)
    {
        try
        {
            var wanted = SavedJson.Read(path, WantedJson.Default.WantedDeployment) ?? throw new RefusalException($"{path} describes nothing.");
            if (FindNullItems(wanted).FirstOrDefault() is { } place)
            {
                throw new RefusalException($"{path}: \"{place}\" can't be null.", "docs/operate/hsms.md has an example.");
            }

            return wanted;
        }
        catch (JsonException error)
        {
            throw new RefusalException($"{path}, {error.Message}.", "docs/operate/hsms.md has an example.");
        }
    }

    // Returns the JSON paths of null items. The serializer checks only members for null.
    private static IEnumerable<string> FindNullItems(WantedDeployment wanted) =>
        [
            .. wanted.Regions.Where(region => region.Value is null).Select(region => $"regions.{region.Key}"),
            .. FindNullItems("hosts", wanted.Hosts),
            .. wanted.Hosts.SelectMany((host, index) => FindNullItems($"hosts[{index}].reach", host?.Reach ?? [])),
            .. FindNullItems("cluster.hsms", wanted.Cluster?.Hsms ?? []),
        ];

    private static IEnumerable<string> FindNullItems(string list, object?[] items) =>
        items.Index().Where(item => item.Item is null).Select(item => $"{list}[{item.Index}]");
}

public sealed record WantedEndpoint
{
    public string Region { get; set; } = EndpointRecord.DefaultRegion;

    /// <summary>An IP address of this machine. Null: the endpoint gets its own loopback address.</summary>
    public string? Address { get; init; }

    public int Port { get; set; } = EndpointRecord.DefaultPort;
}

public sealed record WantedCluster
{
    /// <summary>The cluster's id. Null if the deployment has only one cluster.</summary>
    public string? Id { get; init; }

    /// <summary>The mode of a new cluster.</summary>
    public string Mode { get; set; } = "NON_FIPS";

    public required WantedHsm[] Hsms { get; init; }
}

/// <summary>An HSM on this machine.</summary>
public sealed record WantedHsm
{
    public required string Zone { get; init; }

    /// <summary>An IP address of this machine. Null if any address is fine.</summary>
    public string? Address { get; init; }

    /// <summary>file or passphrase. Null: the same as the cluster's other HSMs, or file for the first HSM.</summary>
    public string? RootOfTrust { get; init; }
}

/// <summary>Another machine, with the same settings as in <c>strongroom host create</c>.</summary>
public sealed record WantedHost
{
    public required string Address { get; init; }

    public required string Zone { get; init; }

    /// <summary>The command that runs a shell command line on that machine, as a list of words. For example: ssh, strongroom@10.0.0.12.</summary>
    public required string[] Reach { get; init; }

    public string Directory { get; set; } = "/srv/strongroom";

    public string EtcdCa { get; set; } = "/etc/etcd/ca.crt";

    public string EtcdCert { get; set; } = "/etc/etcd/hsm-host.crt";

    public string EtcdKey { get; set; } = "/etc/etcd/hsm-host.key";
}

/// <summary>Where a region's backups are stored, with the same settings as in <c>strongroom backup repository set</c>. Paths are relative to the file.</summary>
public sealed record WantedRegion
{
    public required string Store { get; init; }

    public required string Key { get; init; }

    public string? S3Endpoint { get; init; }

    public string S3Region { get; set; } = "us-east-1";

    public string? S3Credentials { get; init; }

    public string? S3Ca { get; init; }

    public string? S3Encryption { get; init; }

    public string? S3KmsKey { get; init; }
}

/// <summary>Reads the file strictly: a misspelt name is an error. Otherwise the default value would be used without notice.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    RespectNullableAnnotations = true,
    WriteIndented = true
)]
[JsonSerializable(typeof(WantedDeployment))]
internal sealed partial class WantedJson : JsonSerializerContext;
