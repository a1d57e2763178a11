using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Serialization;
using Strongroom.Aws.SigV4;
using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Deployment.Clients.Bundles;

/// <summary>One file with everything that a client needs to reach a deployment. That of an application also has its credentials.</summary>
/// <param name="ClusterKey">The SHA-256 of the key in the cluster's certificate.</param>
/// <param name="ClusterCa">The customer's CA in PEM.</param>
/// <param name="Hsms">IP:PORT of each HSM.</param>
public sealed record Bundle(int Format, string Cluster, string ClusterKey, string ClusterCa, string[] Hsms)
{
    /// <summary>The name of the file without credentials that `init` writes beside the admins' keys.</summary>
    public const string AdminsFileName = "cluster.bundle";

    internal const int CurrentFormat = 1;

    /// <summary>The next step if a bundle no longer describes its cluster.</summary>
    internal const string RenewalAdvice =
        "If the bundle is stale, run `strongroom bundle create --out new.bundle` on a machine of the cluster. Then repeat this command with --update-from new.bundle.";

    /// <summary>The SHA-256 of the key that the cluster has announced as its next one.</summary>
    public string? NextClusterKey { get; init; }

    /// <summary>Only in DIR/installed.json: the keys that this client has trusted before.</summary>
    public IReadOnlyList<string>? FormerClusterKeys { get; init; }

    /// <summary>Only in DIR/installed.json: the earlier addresses from which this client has followed the cluster to <see cref="Hsms"/>.</summary>
    public IReadOnlyList<string>? FormerHsms { get; init; }

    /// <summary>Only in DIR/installed.json: the earlier values of <see cref="Endpoint"/>.</summary>
    public IReadOnlyList<string>? FormerEndpoints { get; init; }

    /// <summary>Only in DIR/installed.json: the earlier values of <see cref="EndpointCa"/>.</summary>
    public IReadOnlyList<string>? FormerEndpointCas { get; init; }

    /// <summary>The URL for AWS's clients. Null if the deployment has no endpoint.</summary>
    public string? Endpoint { get; init; }

    public string? Region { get; init; }

    public string? EndpointCa { get; init; }

    /// <summary>USER:PASSWORD of the application's crypto user.</summary>
    public string? Pin { get; init; }

    /// <summary>The name of an application that has no crypto user, and so no <see cref="Pin"/>.</summary>
    public string? Application { get; init; }

    /// <summary>The application's name. Null for a bundle without credentials.</summary>
    [JsonIgnore]
    public string? User => Pin?.Split(':')[0] ?? Application;

    public string? AccessKeyId { get; init; }

    public string? SecretAccessKey { get; init; }

    /// <summary>When `strongroom app` created the credentials. Null for the first ones, from `init`.</summary>
    public DateTimeOffset? Issued { get; init; }

    /// <summary>Only in FILE.new: when the password that <see cref="Pin"/> has replaced ends, in Unix seconds. A later rotation changes that time.</summary>
    public ulong? FormerPinEnds { get; init; }

    public static async Task<Bundle> CreateAsync(Layout layout, DeployedCluster cluster, CancellationToken cancel)
    {
        var clusters = new ClusterControl(layout);
        var files = new EndpointFiles(layout);
        var certificates = await clusters.FindCertificatesAsync(cluster, cancel);
        var endpoint = files.Read();
        using var certificate = X509Certificate2.CreateFromPem(certificates.ClusterCertificate);
        var local = clusters.Hsms(cluster).Select(hsm => new IPEndPoint(IPAddress.Parse(hsm.Address), HsmAddress.Port));
        var hsms = local.Concat(KnownCluster.Find(layout, clusters.Hsms(cluster))?.EndPoints ?? []);
        return new(CurrentFormat, cluster.Cluster, ClusterTrust.KeySha256(certificate), certificates.TrustAnchor, [.. hsms.Select(hsm => hsm.ToString())])
        {
            Endpoint = endpoint is null ? null : UrlOf(endpoint),
            Region = endpoint?.Region,
            EndpointCa = endpoint is not null && files.HasAuthority ? files.ReadAuthority() : null,
        };
    }

    public static Bundle Read(string file) => BundleFiles.Read(file);

    public void Write(string file) => BundleFiles.Write(file, this);

    /// <summary>Writes this bundle to the file, if the file still contains <paramref name="given"/>.</summary>
    /// <remarks>Follows a symbolic link. Keeps the file's owner and permissions.</remarks>
    public void Rewrite(string file, Bundle given) => BundleFiles.Update(file, given, this);

    /// <summary>Returns the keys, CAs and addresses of <paramref name="newer"/> with the credentials of this bundle.</summary>
    public Bundle UpdateFrom(Bundle newer)
    {
        if (newer.Cluster != Cluster)
        {
            throw new RefusalException(
                $"The bundles are for different clusters: {Cluster} and {newer.Cluster}.",
                $"Run `strongroom bundle create` on a machine of {Cluster}."
            );
        }

        if (newer.Endpoint is null && AccessKeyId is not null)
        {
            throw new RefusalException(
                "The new bundle has no endpoint for the access key.",
                "Run `strongroom bundle create` on a machine that serves the KMS."
            );
        }

        return newer with
        {
            Pin = Pin,
            Application = Application,
            AccessKeyId = AccessKeyId,
            SecretAccessKey = SecretAccessKey,
            Issued = Issued,
        };
    }

    // A record compares arrays by reference, so Hsms is compared separately.
    public bool IsSame(Bundle other) => Hsms.SequenceEqual(other.Hsms) && this == (other with { Hsms = Hsms });

    // The default implementation would print the credentials.
    public override string ToString() => Cluster;

    // Prefers the load balancer's name to the endpoint's address. Assumes that this is the first non-wildcard name.
    private static string UrlOf(EndpointRecord endpoint)
    {
        var balancer = endpoint.IsOfDrill ? null : endpoint.AllNames.FirstOrDefault(name => !name.StartsWith('*'));
        return (endpoint with { Address = balancer ?? endpoint.Address }).Url;
    }

    private static X509Certificate2Collection ParseCertificates(string pem)
    {
        var all = new X509Certificate2Collection();
        all.ImportFromPem(pem);
        return all;
    }

    internal string? FindInvalidMember() =>
        this switch
        {
            { Format: not CurrentFormat } => "format",
            _ when !ResourceName.IsValid(Cluster, "cluster-") => "cluster",
            _ when !IsKeyHash(ClusterKey) => "cluster_key",
            _ when NextClusterKey is not null && !IsKeyHash(NextClusterKey) => "next_cluster_key",
            _ when ParseCertificates(ClusterCa).Count == 0 => "cluster_ca",
            _ when Hsms.Length is 0 or > ClusterLimits.MaxHsms || !Hsms.All(IsAddress) => "hsms (a list of IP:PORT)",
            _ when Pin is not null && !Pin.Contains(':', StringComparison.Ordinal) => "pin",
            _ when !HasValidEndpoint() => "endpoint, endpoint_ca or region",
            _ when (AccessKeyId is null) != (SecretAccessKey is null) => "access_key_id or secret_access_key",
            _ => null,
        };

    private static bool IsAddress(string? hsm) => IPEndPoint.TryParse(hsm ?? "", out var endPoint) && endPoint.Port > 0;

    private static bool IsKeyHash(string text) => text.Length == 64 && text.All(char.IsAsciiHexDigit);

    private bool HasValidEndpoint()
    {
        if (Endpoint is null)
        {
            return Region is null;
        }

        if (!Uri.IsWellFormedUriString(Endpoint, UriKind.Absolute) || !RegionName.IsValid(Region ?? ""))
        {
            return false;
        }

        var scheme = new Uri(Endpoint).Scheme;
        return scheme == Uri.UriSchemeHttp || (scheme == Uri.UriSchemeHttps && ParseCertificates(EndpointCa ?? "").Count > 0);
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    WriteIndented = true
)]
[JsonSerializable(typeof(Bundle))]
internal sealed partial class BundleJson : JsonSerializerContext;
