using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Ceremony;
using Strongroom.AdminCli.Clusters;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.WebConsole;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Certificates;

/// <summary><c>strongroom certificate</c> lists the certificates of a deployment, and renews them before or after they expire.</summary>
internal static class CertificateCommand
{
    private static readonly Option<string> Out = new("--out")
    {
        Description = "file to write",
        HelpName = "FILE",
        Required = true,
    };
    private static readonly Option<ulong> Replace = new("--replace")
    {
        Description = "reference of the trust anchor to replace, as `certificate list` shows it; if not given, the CA is added",
        HelpName = "NUMBER",
    };
    private static readonly Option<string?> Hsm = new("--hsm") { Description = "HSM id (default: all HSMs of the cluster on this machine)", HelpName = "HSM" };

    public static Command Create()
    {
        Option[] common = [CommandLineOptions.Directory, ClusterCommand.Cluster];
        var command = new Command("certificate", "List the certificates of a deployment, and renew them before or after they expire.")
        {
            CommandLineOptions.Command(
                "list",
                "List every certificate that the deployment depends on, and when it expires. For those that expire within 90 days, show how to renew them.",
                "strongroom certificate list --json",
                ListAsync,
                CommandLineOptions.Directory,
                CommandLineOptions.Json
            ),
            Jobs.RenewCertificatesCommand.Create(),
            CommandLineOptions.Command(
                "request",
                "Write the request for a new certificate of the cluster, which your CA signs.",
                "strongroom certificate request --out cluster.csr",
                RequestAsync,
                [.. common, Out]
            ),
            CommandLineOptions.Command(
                "renew-cluster",
                "Install a new certificate of the cluster, from the same or another CA. Needs an admin, or the cluster's quorum of admins.",
                "strongroom certificate renew-cluster --signed-cert cluster.crt --trust-anchor customerCA.crt --as admin",
                RenewClusterAsync,
                [.. common, ClusterCommand.SignedCert, ClusterCommand.TrustAnchor, .. CommandApprovals.Options]
            ),
            CommandLineOptions.Command(
                "renew-client-ca",
                "Replace or add a CA for client certificates (mTLS), even if no client can connect. Needs an admin, or the cluster's quorum of admins.",
                "strongroom certificate renew-client-ca --trust-anchor clients.crt --replace 1 --as admin",
                RenewClientAuthorityAsync,
                [.. common, ClusterCommand.TrustAnchor, Replace, .. CommandApprovals.Options]
            ),
            CommandLineOptions.Command(
                "renew-hsms",
                "Certify the identities of this machine's HSMs again under the identity CAs. The HSMs keep serving.",
                "strongroom certificate renew-hsms --ceremony /media/vault/roots",
                RenewHsmsAsync,
                [.. common, Hsm, .. RootsOption.All]
            ),
            CommandLineOptions.Command(
                "renew-roots",
                "Extend the two identity CAs by 20 years from today. Their keys stay the same.",
                "strongroom certificate renew-roots --ceremony /media/vault/roots",
                RenewRootsAsync,
                [.. common, .. RootsOption.All]
            ),
            CommandLineOptions.Command(
                "renew-etcd",
                "Replace the certificates of the etcd that `up` runs, and restart its members. The cluster does not serve for some seconds.",
                "strongroom certificate renew-etcd",
                RenewEtcdAsync,
                common
            ),
        };
        return ExampleHelp.Add(command, "strongroom certificate list");
    }

    /// <summary>Prints a warning for each certificate that needs attention, and how to renew it.</summary>
    public static void Warn(Layout layout, IEnumerable<DatedCertificate> certificates) =>
        Status.FindingText.Show(CertificateRules.Find(layout, certificates, DateTimeOffset.UtcNow), Screen.Warning);

    private static async Task<int> ListAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var now = DateTimeOffset.UtcNow;
        var status = await new StatusReader(layout).ReadHsmsAsync(cancel);
        var certificates = await new CertificateTable(layout, new ConsoleFiles(layout).Certificates).ReadAsync(status.Hsms, cancel);
        var isJson = parsed.GetValue(CommandLineOptions.Json);
        Results.Print(
            parsed,
            ["certificate", "of", "expires", "days left", .. isJson ? ["source", "renewal"] : Array.Empty<string>()],
            [
                .. certificates.Select(one =>
                    (Cell[])[one.Kind.Name, one.Of, .. End(one), .. isJson ? [one.Source, one.Renewal(layout, now)] : Array.Empty<Cell>()]
                ),
            ]
        );
        if (!isJson)
        {
            Warn(layout, certificates);
        }

        return 0;

        Cell[] End(DatedCertificate one)
        {
            if (one.Expires is not { } end)
            {
                return ["unknown", "unknown"];
            }

            var days = (long)Math.Floor((end - now).TotalDays);
            return [Cell.Time(end), new($"{days}", one.NeedsAttention(now) ? Tone.Bad : Tone.Good, JsonValue.Create(days))];
        }
    }

    private static async Task<int> RequestAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var cluster = Find(parsed);
        var file = parsed.GetValue(Out)!;
        PrivateFile.Write(Path.GetFullPath(file), await new ClusterRenewal(layout, cluster).RequestAsync(cancel), PrivateFile.Everyone);
        Screen.Done($"wrote {file}");
        Screen.Line("Next, have your CA sign it, and install the certificate. With openssl, the first command extends the CA itself, with the same key:");
        Screen.Command("openssl x509 -in customerCA.crt -key customerCA.key -days 3652 -out renewedCA.crt");
        Screen.Command($"openssl x509 -req -in {ShellWord.Quote(file)} -CA renewedCA.crt -CAkey customerCA.key -days 3652 -out cluster.crt");
        Screen.Command(
            OwnCommand.In(layout, "certificate renew-cluster", "--cluster", cluster.Cluster, "--signed-cert", "cluster.crt", "--trust-anchor", "renewedCA.crt")
        );
        return 0;
    }

    private static Task<int> RenewClusterAsync(ParseResult parsed, CancellationToken cancel)
    {
        var certificate = ClusterCommand.ReadPem(parsed.GetValue(ClusterCommand.SignedCert)!);
        var anchor = ClusterCommand.ReadPem(parsed.GetValue(ClusterCommand.TrustAnchor)!);
        return AsAdminsAsync(
            parsed,
            "to install the certificate",
            async (renewal, credentials) =>
            {
                await renewal.RenewCertificateAsync(certificate, anchor, credentials, cancel);
                Screen.Done("the cluster has its new certificate");
                Screen.Line(
                    "If the CA's certificate has changed, give it to the clients on other machines that have no bundle (configure-pkcs11 --hsm-ca-cert FILE). Without a bundle, programs that use .NET or libraries before 0.6.0 then need a restart."
                );
            },
            cancel
        );
    }

    private static Task<int> RenewClientAuthorityAsync(ParseResult parsed, CancellationToken cancel)
    {
        var anchor = ClusterCommand.ReadPem(parsed.GetValue(ClusterCommand.TrustAnchor)!);
        return AsAdminsAsync(
            parsed,
            "to trust this CA",
            async (renewal, credentials) =>
                Screen.Done($"the CA is trust anchor {await renewal.RenewClientAuthorityAsync(anchor, parsed.GetValue(Replace), credentials, cancel)}"),
            cancel
        );
    }

    private static async Task<int> RenewHsmsAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var named = parsed.GetValue(Hsm) is { } id ? HsmId.Parse(id).Value : null;
        var clusters = new ClusterControl(layout);
        var cluster = clusters.Find(
            parsed.GetValue(ClusterCommand.Cluster) ?? DeploymentFile.Read(layout).Hsms.FirstOrDefault(hsm => hsm.Hsm == named)?.Cluster
        );
        var renewal = new ClusterRenewal(layout, cluster);
        var hsms = renewal.FindHsms(named);
        var ceremony = RootsOption.Find(parsed, cluster.Cluster);
        var passphrase = RootsOption.ReadPassphrase(parsed, ceremony);
        try
        {
            foreach (var hsm in hsms)
            {
                await renewal.RenewIdentityAsync(hsm, new CeremonyRoots(ceremony), passphrase, DateTimeOffset.UtcNow, cancel);
                Screen.Done($"{hsm.Hsm} has new hardware certificates");
            }

            return 0;
        }
        finally
        {
            CryptographicOperations.ZeroMemory(passphrase);
        }
    }

    // This also works on a machine without a deployment, such as the one that keeps the roots, or a new one before a restore.
    private static Task<int> RenewRootsAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var ceremony = RootsOption.Find(parsed, parsed.GetValue(ClusterCommand.Cluster) is null ? null : Find(parsed).Cluster);
        var passphrase = RootsOption.ReadPassphrase(parsed, ceremony);
        try
        {
            new CeremonyRoots(ceremony).Renew(passphrase, DateTimeOffset.UtcNow);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(passphrase);
        }

        Screen.Done($"the identity CAs in {ceremony} are renewed");
        Screen.Line("Next, on each machine with HSMs:");
        Screen.Command(
            OwnCommand.In(
                layout,
                "certificate renew-hsms",
                [.. parsed.GetValue(ClusterCommand.Cluster) is { } id ? ["--cluster", id] : Array.Empty<string>(), "--ceremony", ceremony]
            )
        );
        return Task.FromResult(0);
    }

    private static async Task<int> RenewEtcdAsync(ParseResult parsed, CancellationToken cancel)
    {
        await new ClusterRenewal(parsed.Layout(), Find(parsed)).RenewEtcdAsync(Screen.Progress, TimeProvider.System, cancel);
        return 0;
    }

    private static async Task<int> AsAdminsAsync(
        ParseResult parsed,
        string purpose,
        Func<ClusterRenewal, WireAdminWord[], Task> renew,
        CancellationToken cancel
    )
    {
        var renewal = new ClusterRenewal(parsed.Layout(), Find(parsed));
        using var approvals = new CommandApprovals(parsed);
        await approvals.RunAsync(() => renew(renewal, approvals.AskAdmins(purpose)), cancel);
        return 0;
    }

    private static DeployedCluster Find(ParseResult parsed) => new ClusterControl(parsed.Layout()).Find(parsed.GetValue(ClusterCommand.Cluster));
}
