using System.Security.Cryptography.X509Certificates;
using Strongroom.Client.Connections;

namespace Strongroom.Client;

/// <summary>
/// Decides whether a server belongs to the cluster. Its certificate must be issued by the customer's CA and contain the cluster's own key.
/// The CA alone is not enough, because it may also have issued certificates to other servers.
/// </summary>
public sealed class ClusterTrust
{
    internal const string StaleBundleHint = "If the cluster's key was replaced, this client's bundle is stale: see `strongroom connect --help`";

    private const string RenewalHint = ". On an HSM's machine, `strongroom certificate list` shows how to renew it";

    private readonly X509Certificate2Collection _anchors;
    private readonly string? _keySha256;
    private readonly string? _nextKeySha256;
    private bool _ignoresDates;

    // Null if the CA's certificates did not come from a file.
    private RenewableFiles<X509Certificate2Collection>? _file;

    /// <summary>Accepts one cluster key.</summary>
    /// <param name="anchors">The certificates of the customer's CA: the issuing CA first, the root last.</param>
    /// <param name="clusterKeySha256">SHA-256 of the SubjectPublicKeyInfo in the cluster's certificate, in hex. If null, any key is
    /// accepted that the CA has certified.</param>
    public ClusterTrust(X509Certificate2Collection anchors, string? clusterKeySha256)
    {
        ArgumentNullException.ThrowIfNull(anchors);
        if (anchors.Count == 0)
        {
            throw new ArgumentException("the list of CA certificates is empty", nameof(anchors));
        }

        _anchors = anchors;
        _keySha256 = clusterKeySha256;
    }

    /// <summary>Accepts the cluster's current key and its next one. Needed while the key is being replaced.</summary>
    /// <param name="anchors">The certificates of the customer's CA: the issuing CA first, the root last.</param>
    /// <param name="clusterKeySha256">SHA-256 of the current key.</param>
    /// <param name="nextClusterKeySha256">SHA-256 of the next key. Null if the key is not being replaced.</param>
    public ClusterTrust(X509Certificate2Collection anchors, string clusterKeySha256, string? nextClusterKeySha256)
        : this(anchors, clusterKeySha256) => _nextKeySha256 = nextClusterKeySha256;

    private ClusterTrust(string key, string? nextKey)
    {
        _anchors = [];
        _keySha256 = key;
        _nextKeySha256 = nextKey;
    }

    private ClusterTrust(ClusterTrust other)
    {
        _anchors = other._anchors;
        _keySha256 = other._keySha256;
        _nextKeySha256 = other._nextKeySha256;
        _ignoresDates = other._ignoresDates;
        _file = other._file;
        Followed = other.Followed;
    }

    /// <summary>Recognises the cluster only by its key, so that its CA can change. The certificate's dates still apply.</summary>
    /// <param name="clusterKeySha256">SHA-256 of the current key.</param>
    /// <param name="nextClusterKeySha256">SHA-256 of the next key. Null if the key is not being replaced.</param>
    public static ClusterTrust FromKeys(string clusterKeySha256, string? nextClusterKeySha256)
    {
        ArgumentException.ThrowIfNullOrEmpty(clusterKeySha256);
        return new(clusterKeySha256, nextClusterKeySha256);
    }

    /// <summary>Reads the certificates of the customer's CA from a PEM file. The client reads the file again for each new connection.</summary>
    public static ClusterTrust FromFile(string caFile, string? clusterKeySha256) => FromFile(caFile, clusterKeySha256!, nextClusterKeySha256: null);

    /// <summary>Like <see cref="FromFile(string, string?)"/>, but also accepts the cluster's next key.</summary>
    public static ClusterTrust FromFile(string caFile, string clusterKeySha256, string? nextClusterKeySha256)
    {
        var file = new RenewableFiles<X509Certificate2Collection>([caFile], texts => ParseAnchors(texts[0]));
        return new(file.Last, clusterKeySha256, nextClusterKeySha256) { _file = file };
    }

    /// <summary>SHA-256 of the SubjectPublicKeyInfo of a certificate, in lower-case hex, as in configuration files.</summary>
    public static string KeySha256(X509Certificate2 certificate)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        return Convert.ToHexStringLower(SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo()));
    }

    /// <summary>
    /// Returns a copy that also accepts the cluster after its certificate has expired, so that an admin can renew it. This has no effect if the
    /// cluster's key is not configured, because then only the certificate identifies the cluster.
    /// </summary>
    public ClusterTrust IgnoringDates() => _keySha256 is null ? this : new(this) { _ignoresDates = true };

    /// <summary>Returns a copy that can follow a new CA or key of the cluster.</summary>
    /// <param name="renew">Called after a server was not trusted. It returns the current trust from a source that the program trusts.</param>
    public ClusterTrust RenewedBy(Func<CancellationToken, Task<ClusterTrust>> renew) => new(this) { Renew = renew };

    internal Func<CancellationToken, Task<ClusterTrust>>? Renew { get; private init; }

    /// <summary>Null if the client does not follow the cluster's planned changes.</summary>
    internal FollowedCluster? Followed { get; private init; }

    internal static ClusterTrust Following(FollowedCluster cluster)
    {
        var facts = cluster.Read();
        return new(facts.Key, facts.NextKey) { Followed = cluster };
    }

    /// <summary>Returns a copy with the current cluster keys or CA certificates, read again from their files.</summary>
    internal ClusterTrust ReadAgain()
    {
        if (Followed is not null)
        {
            return new(Followed.Trust) { _ignoresDates = _ignoresDates };
        }

        return _file is null ? this : new(_file.ReadAgain(), _keySha256!, _nextKeySha256) { _ignoresDates = _ignoresDates };
    }

    /// <summary>Returns a policy that trusts only the customer's CA.</summary>
    internal X509ChainPolicy CreateChainPolicy()
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
            VerificationFlags = _ignoresDates ? X509VerificationFlags.IgnoreNotTimeValid : X509VerificationFlags.NoFlag,
        };
        foreach (var anchor in _anchors)
        {
            // A chain must end at a self-issued root. An intermediate CA only helps to build the chain.
            var isSelfIssued = anchor.SubjectName.RawData.AsSpan().SequenceEqual(anchor.IssuerName.RawData);
            var store = isSelfIssued ? policy.CustomTrustStore : policy.ExtraStore;
            store.Add(anchor);
        }

        return policy;
    }

    /// <summary>Returns why a server's certificate is refused, or null if the server belongs to the cluster.</summary>
    internal string? FindRefusal(X509Certificate2? certificate)
    {
        if (certificate is null)
        {
            return "the server presented no certificate";
        }

        if (_anchors.Count == 0)
        {
            return FindRefusalByKey(certificate);
        }

        using var chain = new X509Chain { ChainPolicy = CreateChainPolicy() };

        // Under Wine, Build also succeeds if the chain does not reach a root.
        if (!chain.Build(certificate) || chain.ChainStatus.Any(s => s.Status.HasFlag(X509ChainStatusFlags.PartialChain)))
        {
            var reasons = string.Join("; ", chain.ChainStatus.Select(s => s.StatusInformation.Trim()).Distinct());
            var isExpired = chain.ChainElements.Any(element => element.Certificate.NotAfter < DateTime.Now);
            return $"its certificate ({certificate.Subject}) is not valid under the customer CA: {reasons}{(isExpired ? RenewalHint : "")}";
        }

        var key = KeySha256(certificate);
        var configuredKeys = _nextKeySha256 is null ? _keySha256 : $"{_keySha256} and {_nextKeySha256}";
        var isAccepted = _keySha256 is null || IsConfiguredKey(key);
        return isAccepted
            ? null
            : $"its certificate is valid under the customer CA, but belongs to another server or cluster: key SHA-256 {key}, configured {configuredKeys}";
    }

    private bool IsConfiguredKey(string key) =>
        string.Equals(key, _keySha256, StringComparison.OrdinalIgnoreCase) || string.Equals(key, _nextKeySha256, StringComparison.OrdinalIgnoreCase);

    private string? FindRefusalByKey(X509Certificate2 certificate)
    {
        var key = KeySha256(certificate);
        if (!IsConfiguredKey(key))
        {
            return $"its key has the SHA-256 {key}. {StaleBundleHint}";
        }

        if (!_ignoresDates && certificate.NotAfter < DateTime.Now)
        {
            return $"its certificate has expired{RenewalHint}";
        }

        return !_ignoresDates && certificate.NotBefore > DateTime.Now ? "its certificate is not valid yet. Check this machine's clock" : null;
    }

    private static X509Certificate2Collection ParseAnchors(string pem)
    {
        var anchors = new X509Certificate2Collection();
        anchors.ImportFromPem(pem);
        return anchors.Count > 0 ? anchors : throw new ArgumentException("the list of CA certificates is empty");
    }
}
