using System.Text.Json.Nodes;
using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Ceremony;
using Strongroom.AdminCli.Clusters;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.WebConsole;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Certificates;

/// <summary><c>strongroom certificate</c>, and the commands of other groups that renew certificates.</summary>
internal static class CertificateCommand
{
    private static readonly Option<string> Out = NewOption.Required("--out", "file to write", "FILE");
    private static readonly Option<ulong> Replace = new("--replace-anchor")
    {
        Description = "reference of the trust anchor to replace, as `certificate list` shows it; if not given, the CA is added",
        HelpName = "NUMBER",
    };
    private static readonly Option<string?> Hsm = new("--hsm") { Description = "HSM id (default: all HSMs of the cluster on this machine)", HelpName = "HSM" };
    private static readonly Option[] CommonOptions = [CommandLineOptions.Directory, ClusterCommand.Cluster];

    public static Command Create() =>
        ExampleHelp.Group(
            "certificate",
            "List the certificates of a deployment, and renew them before or after they expire.",
            "strongroom certificate list",
            DeploymentCommand.Create(
                "list",
                "List every certificate that the deployment depends on, and when it expires. For those that expire within 90 days, show how to renew them.",
                "strongroom certificate list --json",
                ListAsync,
                CommandLineOptions.Json
            ),
            Jobs.RenewCertificatesCommand.Create()
        );

    public static Command CreateClusterRequest() =>
        CommandLineOptions.Command(
            "request",
            "Write the request for a new certificate of the cluster, which your CA signs.",
            "strongroom cluster certificate request --out cluster.csr",
            WriteRequestAsync,
            [.. CommonOptions, Out]
        );

    public static Command CreateClusterRenewal() =>
        CommandLineOptions.Command(
            "renew",
            "Install a new certificate of the cluster, from the same or another CA. Needs an admin, or the cluster's quorum of admins.",
            "strongroom cluster certificate renew --certificate cluster.crt --trust-anchor customerCA.crt --as admin",
            RenewClusterAsync,
            [.. CommonOptions, ClusterCommand.SignedCert, ClusterCommand.TrustAnchor, .. CommandApprovals.Options]
        );

    public static Command CreateClientCa() =>
        ExampleHelp.Group(
            "client-ca",
            "Renew the CAs of client certificates (mTLS).",
            CommandLineOptions.Command(
                "renew",
                "Replace or add a CA for client certificates (mTLS), even if no client can connect. Needs an admin, or the cluster's quorum of admins.",
                "strongroom cluster client-ca renew --trust-anchor clients.crt --replace-anchor 1 --as admin",
                RenewClientAuthorityAsync,
                [.. CommonOptions, ClusterCommand.TrustAnchor, Replace, .. CommandApprovals.Options]
            )
        );

    public static Command CreateHsmCertificate() =>
        ExampleHelp.Group(
            "certificate",
            "Renew the certificates of the HSMs' identities.",
            CommandLineOptions.Command(
                "renew",
                "Certify the identities of this machine's HSMs again under the identity CAs. The HSMs keep serving.",
                "strongroom hsm certificate renew --ceremony /media/vault/roots",
                RenewHsmsAsync,
                [.. CommonOptions, Hsm, .. RootsOption.All]
            )
        );

    public static Command CreateRootsRenewal() =>
        CommandLineOptions.Command(
            "renew",
            "Extend the two identity CAs by 20 years from today. Their keys stay the same.",
            "strongroom ceremony renew --ceremony /media/vault/roots",
            RenewRoots,
            [.. CommonOptions, .. RootsOption.All]
        );

    public static Command CreateEtcd() =>
        ExampleHelp.Group(
            "etcd",
            "Maintain the etcd that `up` runs.",
            ExampleHelp.Group(
                "certificate",
                "Renew etcd's certificates.",
                CommandLineOptions.Command(
                    "renew",
                    "Replace the certificates of the etcd that `up` runs, and restart its members. The cluster does not serve for some seconds.",
                    "strongroom etcd certificate renew",
                    RenewEtcdAsync,
                    CommonOptions
                )
            )
        );

    private static async Task ListAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var now = DateTimeOffset.UtcNow;
        var status = await new StatusReader(layout).ReadHsmsAsync(cancel);
        var certificates = await new CertificateTable(layout, new ConsoleFiles(layout).Certificates).ReadAsync(status.Hsms, cancel);
        foreach (var unread in certificates.Where(certificate => certificate.Expires is null))
        {
            Answer.Lacks($"The end of the {unread.Kind.Name} certificate of {unread.Of} is unknown, because {unread.Source} can't be read.");
        }

        foreach (var cluster in status.Hsms.GroupBy(hsm => hsm.Cluster).Where(hsms => !hsms.Any(hsm => hsm.State.IsUnsealed())))
        {
            Answer.Lacks($"The client CAs of {cluster.Key} are missing, because no HSM of this machine is unsealed. Run `strongroom status`.");
        }

        string[] headings = ["certificate", "of", "expires", "days left"];
        if (parsed.WantsJson())
        {
            Results.Print(parsed, [.. headings, "source", "renewal"], certificates, JsonRowOf);
            return;
        }

        Screen.Table(headings, certificates, RowOf);
        Status.FindingText.Show(CertificateRules.Find(layout, certificates, DateTimeOffset.UtcNow), Screen.Warning);

        Cell[] JsonRowOf(DatedCertificate certificate) => [.. RowOf(certificate), certificate.Source, certificate.DescribeRenewal(layout, now)];

        Cell[] RowOf(DatedCertificate certificate)
        {
            if (certificate.Expires is not { } end)
            {
                return [certificate.Kind.Name, certificate.Of, "unknown", "unknown"];
            }

            var days = (long)Math.Floor((end - now).TotalDays);
            var tone = certificate.NeedsAttention(now) ? Tone.Bad : Tone.Good;
            return [certificate.Kind.Name, certificate.Of, Cell.Time(end), new($"{days}", tone, JsonValue.Create(days))];
        }
    }

    private static async Task WriteRequestAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var cluster = parsed.FindCluster();
        var file = parsed.GetValue(Out)!;
        var path = Path.GetFullPath(file);
        var request = await new ClusterRenewal(layout, cluster).RequestAsync(cancel);
        PrivateFile.Write(path, request, PrivateFile.Everyone);
        Screen.Done($"wrote {file}");
        Screen.Line("Next, have your CA sign it, and install the certificate. With openssl, the first command extends the CA itself, with the same key:");
        Screen.Command("openssl x509 -in customerCA.crt -key customerCA.key -days 3652 -out renewedCA.crt");
        Screen.Command($"openssl x509 -req -in {ShellWord.Quote(file)} -CA renewedCA.crt -CAkey customerCA.key -days 3652 -out cluster.crt");
        Screen.Command(
            OwnCommand.In(layout, "cluster certificate renew", "--cluster", cluster.Cluster, "--certificate", "cluster.crt", "--trust-anchor", "renewedCA.crt")
        );
    }

    private static Task RenewClusterAsync(ParseResult parsed, CancellationToken cancel)
    {
        var certificate = ClusterCommand.ReadPem(parsed.GetValue(ClusterCommand.SignedCert)!);
        var anchor = ClusterCommand.ReadPem(parsed.GetValue(ClusterCommand.TrustAnchor)!);
        return RenewWithApprovalsAsync(parsed, "to install the certificate", InstallAsync, cancel);

        async Task InstallAsync(ClusterRenewal renewal, WireAdminWord[] credentials)
        {
            await renewal.RenewCertificateAsync(certificate, anchor, credentials, cancel);
            Screen.Done("the cluster has its new certificate");
            Screen.Line(
                "If the CA's certificate has changed, give it to the clients on other machines that have no bundle (configure-pkcs11 --hsm-ca-cert FILE). Without a bundle, programs that use .NET then need a restart."
            );
        }
    }

    private static Task RenewClientAuthorityAsync(ParseResult parsed, CancellationToken cancel)
    {
        var anchor = ClusterCommand.ReadPem(parsed.GetValue(ClusterCommand.TrustAnchor)!);
        return RenewWithApprovalsAsync(parsed, "to trust this CA", TrustAsync, cancel);

        async Task TrustAsync(ClusterRenewal renewal, WireAdminWord[] credentials)
        {
            var number = await renewal.RenewClientAuthorityAsync(anchor, parsed.GetValue(Replace), credentials, cancel);
            Screen.Done($"the CA is trust anchor {number}");
        }
    }

    private static async Task RenewHsmsAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var hsmId = parsed.GetValue(Hsm) is { } id ? HsmId.Parse(id).Value : null;
        var clusters = new ClusterControl(layout);
        var clusterId = parsed.GetValue(ClusterCommand.Cluster) ?? DeploymentFile.Read(layout).Hsms.FirstOrDefault(hsm => hsm.Hsm == hsmId)?.Cluster;
        var cluster = clusters.Find(clusterId);
        var renewal = new ClusterRenewal(layout, cluster);
        var hsms = renewal.FindHsms(hsmId);
        var ceremony = RootsOption.Find(parsed, cluster.Cluster);
        var passphrase = RootsOption.ReadPassphrase(parsed, ceremony);
        using var clearedOnExit = new ClearedBytes(passphrase);
        foreach (var hsm in hsms)
        {
            await renewal.RenewIdentityAsync(hsm, new CeremonyRoots(ceremony), passphrase, DateTimeOffset.UtcNow, cancel);
            Screen.Done($"{hsm.Hsm} has new hardware certificates");
        }
    }

    // This also works on a machine without a deployment, such as the one that keeps the roots, or a new one before a restore.
    private static void RenewRoots(ParseResult parsed)
    {
        var layout = parsed.Layout();
        var clusterId = parsed.GetValue(ClusterCommand.Cluster) is null ? null : parsed.FindCluster().Cluster;
        var ceremony = RootsOption.Find(parsed, clusterId);
        IdentityCaId.Require(ceremony, clusterId is null ? null : IdentityCaId.OfCluster(layout, clusterId));
        var passphrase = RootsOption.ReadPassphrase(parsed, ceremony);
        using (new ClearedBytes(passphrase))
        {
            new CeremonyRoots(ceremony).Renew(passphrase, DateTimeOffset.UtcNow);
        }

        Screen.Done($"the identity CAs in {ceremony} are renewed");
        Screen.Line("Next, on each machine with HSMs:");
        var clusterOption = OptionWords.Of(parsed, ClusterCommand.Cluster);
        Screen.Command(OwnCommand.In(layout, "hsm certificate renew", [.. clusterOption, "--ceremony", ceremony]));
    }

    private static Task RenewEtcdAsync(ParseResult parsed, CancellationToken cancel) =>
        new ClusterRenewal(parsed.Layout(), parsed.FindCluster()).RenewEtcdAsync(Screen.Progress, TimeProvider.System, cancel);

    private static async Task RenewWithApprovalsAsync(
        ParseResult parsed,
        string purpose,
        Func<ClusterRenewal, WireAdminWord[], Task> renew,
        CancellationToken cancel
    )
    {
        var renewal = new ClusterRenewal(parsed.Layout(), parsed.FindCluster());
        using var approvals = new CommandApprovals(parsed);
        await approvals.RunAsync(() => renew(renewal, approvals.AskAdmins(purpose)), cancel);
    }
}
