namespace Strongroom.Deployment.Servers.Kms;

/// <summary>kms.json: the cluster that makes and uses the keys of this deployment's KMS, and the KMS's settings.</summary>
/// <param name="Server">The name by which the cluster's admins know this server.</param>
/// <param name="TrailGigabytes">The size up to which the trail keeps the uses of keys, in GiB. Null for 16 GiB.</param>
/// <param name="ProxyAddresses">The IP addresses and ports of external key store proxies, by host name, if they differ from DNS and port 443. Null if there are
/// none.</param>
/// <param name="ProxyAuthorities">A PEM file with the CAs that certify external key store proxies. Null for the machine's own CAs.</param>
/// <param name="Quotas">How many calls per second an account can make, by operation. The name * stands for all other operations. Null for no limit.</param>
public sealed record KmsRecord(
    int Format,
    string Cluster,
    string Server,
    int? TrailGigabytes = null,
    Dictionary<string, string>? ProxyAddresses = null,
    string? ProxyAuthorities = null,
    Dictionary<string, double>? Quotas = null
)
{
    /// <summary>The format that this version writes. Newer formats are refused.</summary>
    public const int CurrentFormat = 1;

    /// <summary>Whether the KMS's records are in the cluster's etcd, where the KMS servers on other machines use them too.</summary>
    public bool IsShared { get; init; }

    /// <summary>The days for which the trail keeps management events. Null for 400.</summary>
    public int? TrailDays { get; init; }

    /// <summary>A PEM file with the client certificate for external key store proxies that ask for one. Null if there is none.</summary>
    public string? ProxyClientCertificate { get; init; }

    /// <summary>A PEM file with the private key of this certificate.</summary>
    public string? ProxyClientKey { get; init; }

    /// <summary>The time limit for a request to a proxy, in milliseconds. Null for the limit of AWS KMS.</summary>
    public int? ProxyTimeoutMs { get; init; }

    /// <summary>
    /// A PEM file with the client certificate for the clusters of custom key stores. Null: the certificate of this machine's clients, if any.
    /// </summary>
    public string? ClusterClientCertificate { get; init; }

    /// <summary>A PEM file with the private key of this certificate.</summary>
    public string? ClusterClientKey { get; init; }

    /// <summary>A PEM file with the CAs of attested hardware. Null: no answer is encrypted for attested programs.</summary>
    public string? AttestationAuthorities { get; init; }

    /// <summary>Returns the settings with another path for each file.</summary>
    public KmsRecord WithFiles(Func<string, string> replace)
    {
        return this with
        {
            ProxyAuthorities = Replaced(ProxyAuthorities),
            ProxyClientCertificate = Replaced(ProxyClientCertificate),
            ProxyClientKey = Replaced(ProxyClientKey),
            ClusterClientCertificate = Replaced(ClusterClientCertificate),
            ClusterClientKey = Replaced(ClusterClientKey),
            AttestationAuthorities = Replaced(AttestationAuthorities),
        };

        string? Replaced(string? file) => file is null ? null : replace(file);
    }
}
