using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.XksServing;

namespace Strongroom.Deployment.Backups.Contents;

/// <summary>A server with a folder in DIR. Backups, restores and <c>doctor</c> take its files and certificates from this table.</summary>
/// <param name="Rebuilt">The files that no backup needs, because the server writes them again or they belong to a step on this machine.</param>
internal sealed record ServerPart(string Folder, params string[] Rebuilt)
{
    private static readonly string[] BackedUpExtensions = [".json", ".sealed", ".key", ".crt", ".pem"];

    // Locks, drafts, and files of earlier releases whose content is in the records now.
    private static readonly string[] TemporaryExtensions = [".lock", ".new", ".sock", ".imported", ".damaged"];

    /// <summary>In the order in which they are restored.</summary>
    public static ServerPart[] All { get; } =
    [
        new("kms", "identity.next", "rotation", "went-back", "undecided", "check-keys", "unusable-keys", "kmip-certificates", "kmip-scopes", "seed.json.result")
        {
            Certificates = ReadKmsCertificates,
        },
        new("vault"),
        new("kmip") { Certificates = layout => new KmipCertificateDates(layout).Read() },
        new("xks", "password-refused", "held-back") { Certificates = ReadXksCertificates },
        new("endpoint", "env", "common-settings", "authority.shared", "identities.frozen", "endpoint.removed") { Certificates = ReadEndpointCertificates },
    ];

    /// <summary>Reads the certificates without which the server fails.</summary>
    public Func<Layout, IEnumerable<DatedCertificate>> Certificates { get; private init; } = _ => [];

    /// <summary>The paths of the files that a backup contains.</summary>
    public IEnumerable<string> ListBackedUpFiles(Layout layout) => FilesIn(layout).Where(IsBackedUp);

    /// <summary>Reports files in the servers' folders that backups omit, such as a stray certificate.</summary>
    public static IEnumerable<Finding> FindOmitted(Layout layout) =>
        from part in All
        from file in part.FilesIn(layout)
        let isDispensable = TemporaryExtensions.Contains(Path.GetExtension(file)) || part.Rebuilt.Contains(Path.GetFileName(file))
        where !IsBackedUp(file) && !isDispensable
        select new Finding(FindingKind.FileNotBackedUp, Printable.Text(file), $"backups don't contain {Printable.Text(file)}");

    private static DatedCertificate[] ReadEndpointCertificates(Layout layout) =>
        new EndpointFiles(layout) is { Exist: true } files
            ? [.. ReadChain(CertificateKind.Endpoint, "endpoint", files.Certificate), .. ReadChain(CertificateKind.EndpointCa, "endpoint", files.Authority)]
            : [];

    private static DatedCertificate[] ReadXksCertificates(Layout layout) =>
        XksSetup.FileOf(layout).Read() is { } xks
            ?
            [
                .. ReadChain(CertificateKind.Xks, "XKS proxy", xks.Certificate),
                .. ReadAuthorities(CertificateKind.XksClientCa, "XKS proxy", xks.ClientAuthority),
            ]
            : [];

    private static DatedCertificate[] ReadKmsCertificates(Layout layout) =>
        new KmsFiles(layout).Read() is { } kms
            ?
            [
                .. ReadChain(CertificateKind.KmsClient, "KMS", kms.ProxyClientCertificate),
                .. ReadChain(CertificateKind.KmsClient, "KMS", kms.ClusterClientCertificate),
                .. ReadAuthorities(CertificateKind.KmsProxyCa, "KMS", kms.ProxyAuthorities),
                .. ReadAuthorities(CertificateKind.KmsAttestationCa, "KMS", kms.AttestationAuthorities),
            ]
            : [];

    private static DatedCertificate[] ReadChain(CertificateKind kind, string owner, string? file) =>
        file is { Length: > 0 } ? [DatedCertificate.OfChain(kind, owner, file)] : [];

    private static DatedCertificate[] ReadAuthorities(CertificateKind kind, string owner, string? file) =>
        file is { Length: > 0 } ? [DatedCertificate.OfAuthorities(kind, owner, file)] : [];

    private static bool IsBackedUp(string file) => BackedUpExtensions.Contains(Path.GetExtension(file));

    private string[] FilesIn(Layout layout) => new ServerFolders(layout).FilesOf(this);
}
