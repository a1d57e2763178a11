using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Clusters.Certificates;

/// <summary>A type of certificate that a deployment depends on. docs/operate/certificates.md has a row for each.</summary>
/// <param name="Name">Its name in lists and metrics.</param>
/// <param name="Stops">What fails after it has expired.</param>
/// <param name="Renewal">Returns the command or instruction that renews it.</param>
public sealed record CertificateKind(string Name, string Stops, Func<Layout, DatedCertificate, string> Renewal)
{
    private const string NoApplication = "no application connects";
    private const string NoNewHsm = "no HSM can join or be restored";
    private const string NoAwsClient = "AWS, Vault and KMIP clients refuse the endpoint";
    private const string NoStore = "the HSMs can't reach etcd";

    public static CertificateKind Cluster { get; } = new("cluster", NoApplication, RenewAll) { RenewalAfterExpiry = RequestNewCertificate };
    public static CertificateKind CustomerCa { get; } = new("customer-ca", NoApplication, RenewAll) { RenewalAfterExpiry = RequestNewCertificate };
    public static CertificateKind ClientCa { get; } =
        new("client-ca", "its clients can't connect", RenewAnchor(replace: false)) { RenewalAfterExpiry = RenewAnchor(replace: true) };
    public static CertificateKind HardwareOwner { get; } = new("hardware-owner", "no HSM can join", RenewAllInHsmCluster);
    public static CertificateKind HardwareManufacturer { get; } = new("hardware-manufacturer", "no HSM can join", RenewAllInHsmCluster);
    public static CertificateKind OwnerRoot { get; } = new("owner-root", NoNewHsm, RenewAll);
    public static CertificateKind ManufacturerRoot { get; } = new("manufacturer-root", NoNewHsm, RenewAll);
    public static CertificateKind ClientTrust { get; } = new("client-trust", "this machine's applications refuse the cluster", Configure("--hsm-ca-cert FILE"));
    public static CertificateKind Client { get; } =
        new("client", "the cluster refuses this machine's clients", Configure("--client-cert-hsm-tls-file FILE --client-key-hsm-tls-file FILE"));
    public static CertificateKind Endpoint { get; } = new("endpoint", NoAwsClient, RenewEndpoint);
    public static CertificateKind EndpointCa { get; } = new("endpoint-ca", NoAwsClient, RenewEndpoint);
    public static CertificateKind Console { get; } = new("console", "browsers refuse the console", ReplaceFile);
    public static CertificateKind ConsoleProviderCa { get; } =
        new("console-provider-ca", "nobody logs in through the identity provider", (_, _) =>
            "Repeat `strongroom console oidc enable` with the new CA as --ca."
        );
    public static CertificateKind Xks { get; } = new("xks", "AWS KMS refuses the XKS proxy", ReplaceFile);
    public static CertificateKind XksClientCa { get; } = new("xks-client-ca", "the XKS proxy refuses AWS KMS", ReplaceFile);
    public static CertificateKind OwnEtcd { get; } =
        new("etcd", NoStore, (layout, dated) => OwnCommand.In(layout, "etcd certificate renew", "--cluster", dated.Of));
    public static CertificateKind EtcdCa { get; } =
        new("etcd-ca", NoStore, (_, dated) => $"Renew the CA, and replace {dated.Source} on every machine: docs/operate/certificates.md");
    public static CertificateKind EtcdClient { get; } = new("etcd-client", NoStore, ReplaceFile);
    public static CertificateKind EtcdMember { get; } =
        new("etcd-member", "the HSMs refuse this member of etcd", (_, dated) => $"Replace the certificate and key on the machine of {dated.Source}.");
    public static CertificateKind KmsClient { get; } = new("kms-client", "custom key stores refuse the KMS", ReplaceFile);
    public static CertificateKind KmsProxyCa { get; } = new("kms-proxy-ca", "the KMS refuses external key stores", ReplaceFile);
    public static CertificateKind KmsAttestationCa { get; } = new("kms-attestation-ca", "the KMS refuses attested programs", ReplaceAndRestart);
    public static CertificateKind KmipClient { get; } =
        new("kmip-client", "this client can't fetch its keys", (layout, dated) => OwnCommand.In(layout, "kmip client renew", dated.Of));
    public static CertificateKind OldKmipClient { get; } =
        new("kmip-client-old", "this client needs its newer certificate", (layout, dated) =>
            $"Install the newer certificate, then run: {OwnCommand.In(layout, "kmip client revoke", dated.Of, "--fingerprint", dated.Source)}"
        );
    public static CertificateKind AuditReceiverCa { get; } = new("audit-receiver-ca", "the audit log is not forwarded", ReplaceFile);

    /// <summary>How to renew an expired certificate. Null if <see cref="Renewal"/> also applies then.</summary>
    public Func<Layout, DatedCertificate, string>? RenewalAfterExpiry { get; init; }

    private static string RequestNewCertificate(Layout layout, DatedCertificate dated) =>
        OwnCommand.In(layout, "cluster certificate request", "--cluster", dated.Of, "--out", "cluster.csr");

    // Replacing a trust anchor disconnects its clients. So until the old CA expires, the new one is added beside it.
    private static Func<Layout, DatedCertificate, string> RenewAnchor(bool replace) =>
        (layout, dated) =>
        {
            string[] replaceOption = replace ? ["--replace-anchor", dated.Source] : [];
            return OwnCommand.In(layout, "cluster client-ca renew", ["--cluster", dated.Of, .. replaceOption, "--trust-anchor", "FILE"]);
        };

    private static string RenewAll(Layout layout, DatedCertificate dated) => OwnCommand.In(layout, "certificate renew", "--cluster", dated.Of);

    private static string RenewAllInHsmCluster(Layout layout, DatedCertificate dated)
    {
        var hsm = DeploymentFile.Read(layout).Hsms.FirstOrDefault(listed => listed.Hsm == dated.Of);
        return RenewAll(layout, dated with { Of = hsm?.Cluster ?? "CLUSTER" });
    }

    private static string RenewEndpoint(Layout layout, DatedCertificate dated) => OwnCommand.In(layout, "endpoint certificate renew");

    private static string ReplaceFile(Layout layout, DatedCertificate dated) => $"Replace {dated.Source}. If the key changes, replace its file too.";

    private static string ReplaceAndRestart(Layout layout, DatedCertificate dated) => $"Replace {dated.Source}, then restart the deployment.";

    private static Func<Layout, DatedCertificate, string> Configure(string options) => (_, _) => $"configure-cli {options}";
}
