using Strongroom.AdminCli.Certificates;
using Strongroom.AdminCli.Users;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;

namespace Strongroom.AdminCli.Clusters;

/// <summary>
/// <c>strongroom cluster</c> creates, initialises, activates and deletes clusters. The commands for their users are in <see cref="UserCommands"/>.
/// </summary>
internal static class ClusterCommand
{
    public static Option<string?> Cluster { get; } = new("--cluster") { Description = "cluster id; not needed if DIR has one cluster", HelpName = "CLUSTER" };

    private static readonly Option<string?> OutFile = new("--out") { Description = "file to write (default: standard output)", HelpName = "FILE" };
    private static readonly Option<string> OutFolder = NewOption.WithDefault("--out", "folder to write to", "FOLDER", ".");
    public static readonly Option<string> SignedCert = NewOption.Required("--certificate", "the cluster's certificate, signed by your CA (PEM)", "FILE");
    public static readonly Option<string> TrustAnchor = NewOption.Required("--trust-anchor", "your CA's certificates, issuing CA first (PEM)", "FILE");
    private static readonly Option<string?> CodeFile = new("--code-file") { Description = "file whose first line is the one-time code", HelpName = "FILE" };
    private static readonly Option<string?> PasswordFile = new("--password-file")
    {
        Description = "file whose first line is the admin's new password",
        HelpName = "FILE",
    };

    public static Command Create() =>
        ExampleHelp.Group(
            "cluster",
            "Create, initialize and activate a cluster.",
            "strongroom cluster list --json",
            CreateClusterCommand.Create(),
            ExampleHelp.Group(
                "csr",
                "Get the cluster's certificate request.",
                DeploymentCommand.Create(
                    "show",
                    "Print the cluster's certificate request, which your CA signs.",
                    "strongroom cluster csr show --out cluster.csr",
                    ShowCsrAsync,
                    Cluster,
                    OutFile,
                    CommandLineOptions.Json
                )
            ),
            ExampleHelp.Group(
                "certificate",
                "Renew the cluster's certificate, and get those that prove its hardware.",
                DeploymentCommand.Create(
                    "export",
                    "Write the cluster's request and the certificates that prove its hardware.",
                    "strongroom cluster certificate export --out certificates",
                    ExportCertificatesAsync,
                    Cluster,
                    OutFolder,
                    CommandLineOptions.Json
                ),
                CertificateCommand.CreateClusterRequest(),
                CertificateCommand.CreateClusterRenewal()
            ),
            CertificateCommand.CreateClientCa(),
            DeploymentCommand.Create(
                "initialize",
                "Claim the cluster with a certificate signed by your CA.",
                "strongroom cluster initialize --certificate cluster.crt --trust-anchor customerCA.crt",
                InitializeAsync,
                Cluster,
                SignedCert,
                TrustAnchor
            ),
            DeploymentCommand.Create(
                "activate",
                "Set the first admin's password with the one-time code. The command asks for both. In scripts, pass files, or two lines on standard input: code, then password.",
                "strongroom cluster activate --code-file activation-code",
                ActivateAsync,
                Cluster,
                CodeFile,
                PasswordFile
            ),
            ProtectCommand.Create(),
            DeleteClusterCommand.Create(),
            DeploymentCommand.Create(
                "list",
                "List the clusters of DIR and their HSMs.",
                "strongroom cluster list --json",
                ListAsync,
                Cluster,
                CommandLineOptions.Json
            ),
            ExampleHelp.Group("key", "Replace the cluster key.", RotateKeyCommand.Create())
        );

    private static async Task ShowCsrAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var cluster = parsed.FindCluster();
        var csr = (await new ClusterControl(layout).GetCertificatesAsync(cluster, cancel)).ClusterCsr;
        if (csr.Length == 0)
        {
            throw new RefusalException(
                $"{cluster.Cluster} has no certificate request: a cluster has one only until it is initialized. To renew its certificate:",
                OwnCommand.In(layout, "cluster certificate request", "--cluster", cluster.Cluster, "--out", "cluster.csr")
            );
        }

        var file = parsed.GetValue(OutFile);
        if (file is not null)
        {
            PrivateFile.Write(Path.GetFullPath(file), csr, PrivateFile.Everyone);
        }

        if (file is null || parsed.WantsJson())
        {
            Results.Print(parsed, "csr", csr.TrimEnd());
            return;
        }

        Screen.Done($"wrote {file}");
        Screen.Line("Next, have your CA sign it (with openssl, if the CA is customerCA.crt and its key customerCA.key), and give the cluster the certificate:");
        Screen.Command($"openssl x509 -req -days 3652 -in {ShellWord.Quote(file)} -CA customerCA.crt -CAkey customerCA.key -CAcreateserial -out cluster.crt");
        Screen.Command(
            OwnCommand.In(layout, "cluster initialize", "--cluster", cluster.Cluster, "--certificate", "cluster.crt", "--trust-anchor", "customerCA.crt")
        );
    }

    private static async Task ExportCertificatesAsync(ParseResult parsed, CancellationToken cancel)
    {
        var cluster = parsed.FindCluster();
        var certificates = await new ClusterControl(parsed.Layout()).GetCertificatesAsync(cluster, cancel);
        string[] paths = [.. ClusterFiles.Write(Path.GetFullPath(parsed.GetValue(OutFolder)!), cluster.Cluster, certificates)];
        Results.PrintLines(parsed, paths);
    }

    private static async Task InitializeAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var clusters = new ClusterControl(layout);
        var cluster = clusters.Find(parsed.GetValue(Cluster));
        await clusters.InitializeAsync(cluster, ReadPem(parsed.GetValue(SignedCert)!), ReadPem(parsed.GetValue(TrustAnchor)!), cancel);
        Screen.Done($"{cluster.Cluster} is initialised");
        Screen.Line("Next, with the activation code, set the first admin's password:");
        Screen.Command(OwnCommand.In(layout, "cluster activate", "--cluster", cluster.Cluster));
    }

    private static async Task ActivateAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var cluster = parsed.FindCluster();
        var code = SecretInput.Read(parsed.GetValue(CodeFile), "One-time activation code");
        var password = SecretInput.Read(parsed.GetValue(PasswordFile), "New password of admin", confirm: true);
        await new ClusterControl(layout).ActivateAsync(cluster, code, password, cancel);
        Screen.Done($"{cluster.Cluster} is active; its admin is called admin");
        Screen.Line("Next, create a user for your applications, and give them the cluster's configuration:");
        Screen.Command(OwnCommand.In(layout, "user create", "--cluster", cluster.Cluster, "app", "--role", "crypto-user"));
        await ShellHint.ShowAsync(layout, cluster, cancel);
        Screen.Line("The cluster has only one admin. If the password is lost, nobody can manage users. Create a second admin: user create NAME --role admin");
    }

    private static async Task ListAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var clusters = new ClusterControl(layout);
        DeployedCluster[] selected = parsed.GetValue(Cluster) is { } id ? [clusters.Find(id)] : DeploymentFile.Read(layout).Clusters;
        var descriptions = await Task.WhenAll(selected.Select(cluster => clusters.DescribeAsync(cluster, cancel)));
        if (parsed.WantsJson())
        {
            Results.Print(descriptions, PrintedJson.Default.ClusterDescriptionArray);
        }
        else
        {
            PrintTables(layout, descriptions);
        }

        foreach (var cluster in descriptions.Where(cluster => cluster.IsCutOff))
        {
            LocalCopies.ReportCutOff(cluster.Cluster);
        }
    }

    private static void PrintTables(Layout layout, ClusterDescription[] descriptions)
    {
        Screen.Table(["cluster", "state", "mode", "created"], descriptions, RowOf);
        Screen.Line();
        var hsmRows =
            from cluster in descriptions
            from hsm in cluster.Hsms
            select new Cell[] { hsm.Hsm, cluster.Cluster, hsm.State.ToText(), hsm.Address, hsm.Zone };
        Screen.Table(["HSM", "cluster", "state", "address", "zone"], [.. hsmRows]);
        ExplainStates(layout, [.. descriptions.SelectMany(cluster => cluster.Hsms)]);
    }

    /// <summary>Prints why each HSM is in its state, and the next step for HSMs that have not joined yet.</summary>
    public static void ExplainStates(Layout layout, HsmDescription[] hsms)
    {
        foreach (var hsm in hsms.Where(hsm => hsm.Cause.Length > 0))
        {
            Screen.Line($"{hsm.Hsm}: {hsm.Cause}");
        }

        foreach (var hsm in hsms.Where(hsm => hsm.State == CloudHsmState.CreateInProgress))
        {
            Screen.Line($"{hsm.Hsm} has not joined its cluster yet. For the next step, run:");
            Screen.Command(OwnCommand.In(layout, "status"));
        }
    }

    private static Cell[] RowOf(ClusterDescription cluster)
    {
        var tone = cluster.State switch
        {
            CloudHsmState.Active => Tone.Good,
            CloudHsmState.Degraded => Tone.Bad,
            _ => Tone.Waiting,
        };
        return [cluster.Cluster, new Cell(cluster.State.ToText(), tone), cluster.Mode, Cell.Time(cluster.Created)];
    }

    public static string ReadPem(string file)
    {
        const long MaxPemLength = 20_000;
        if (!File.Exists(file))
        {
            throw new RefusalException($"{file} does not exist.");
        }

        return new FileInfo(file).Length <= MaxPemLength
            ? SavedText.ReadPemFile(file)
            : throw new RefusalException($"{file} is longer than {MaxPemLength} bytes.");
    }
}
