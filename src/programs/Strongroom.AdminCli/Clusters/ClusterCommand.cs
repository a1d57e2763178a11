using System.Text.Json;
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
    private static readonly Option<string> OutFolder = new("--out")
    {
        Description = "folder to write to",
        HelpName = "FOLDER",
        DefaultValueFactory = _ => ".",
    };
    public static readonly Option<string> SignedCert = new("--signed-cert")
    {
        Description = "the cluster's certificate, signed by your CA (PEM)",
        HelpName = "FILE",
        Required = true,
    };
    public static readonly Option<string> TrustAnchor = new("--trust-anchor")
    {
        Description = "your CA's certificates, issuing CA first (PEM)",
        HelpName = "FILE",
        Required = true,
    };
    private static readonly Option<string?> CodeFile = new("--code-file") { Description = "file whose first line is the one-time code", HelpName = "FILE" };
    private static readonly Option<string?> PasswordFile = new("--password-file")
    {
        Description = "file whose first line is the admin's new password",
        HelpName = "FILE",
    };

    public static Command Create()
    {
        var describe = CommandLineOptions.Command(
            "describe",
            "Show the clusters of DIR and their HSMs.",
            "strongroom cluster describe --json",
            DescribeAsync,
            CommandLineOptions.Directory,
            Cluster,
            CommandLineOptions.Json
        );
        describe.Aliases.Add("list");
        var command = new Command("cluster", "Create, initialize and activate a cluster.")
        {
            CreateClusterCommand.Create(),
            CommandLineOptions.Command(
                "csr",
                "Print the cluster's certificate request, which your CA signs.",
                "strongroom cluster csr --out cluster.csr",
                CsrAsync,
                CommandLineOptions.Directory,
                Cluster,
                OutFile,
                CommandLineOptions.Json
            ),
            CommandLineOptions.Command(
                "certificates",
                "Write the cluster's request and the certificates that prove its hardware.",
                "strongroom cluster certificates --out certificates",
                CertificatesAsync,
                CommandLineOptions.Directory,
                Cluster,
                OutFolder,
                CommandLineOptions.Json
            ),
            CommandLineOptions.Command(
                "initialize",
                "Claim the cluster with a certificate signed by your CA.",
                "strongroom cluster initialize --signed-cert cluster.crt --trust-anchor customerCA.crt",
                InitializeAsync,
                CommandLineOptions.Directory,
                Cluster,
                SignedCert,
                TrustAnchor
            ),
            CommandLineOptions.Command(
                "activate",
                "Set the first admin's password with the one-time code. The command asks for both. In scripts, pass files, or two lines on standard input: code, then password.",
                "strongroom cluster activate --code-file activation-code",
                ActivateAsync,
                CommandLineOptions.Directory,
                Cluster,
                CodeFile,
                PasswordFile
            ),
            DeleteClusterCommand.Create(),
            describe,
            RotateKeyCommand.Create(),
        };

        return ExampleHelp.Add(command, "strongroom cluster describe --json");
    }

    private static async Task<int> CsrAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var clusters = new ClusterControl(layout);
        var cluster = clusters.Find(parsed.GetValue(Cluster));
        var csr = (await clusters.GetCertificatesAsync(cluster, cancel)).ClusterCsr;
        if (csr.Length == 0)
        {
            throw new RefusalException(
                $"{cluster.Cluster} has no certificate request: a cluster has one only until it is initialized. To renew its certificate:",
                OwnCommand.In(layout, "certificate request", "--cluster", cluster.Cluster, "--out", "cluster.csr")
            );
        }

        var file = parsed.GetValue(OutFile);
        if (file is not null)
        {
            PrivateFile.Write(Path.GetFullPath(file), csr, PrivateFile.Everyone);
        }

        if (file is not null && !parsed.GetValue(CommandLineOptions.Json))
        {
            Screen.Done($"wrote {file}");
            Screen.Line(
                "Next, have your CA sign it (with openssl, if the CA is customerCA.crt and its key customerCA.key), and give the cluster the certificate:"
            );
            Screen.Command(
                $"openssl x509 -req -days 3652 -in {ShellWord.Quote(file)} -CA customerCA.crt -CAkey customerCA.key -CAcreateserial -out cluster.crt"
            );
            Screen.Command(
                OwnCommand.In(layout, "cluster initialize", "--cluster", cluster.Cluster, "--signed-cert", "cluster.crt", "--trust-anchor", "customerCA.crt")
            );
        }
        else
        {
            Results.Print(parsed, "csr", csr.TrimEnd());
        }

        return 0;
    }

    private static async Task<int> CertificatesAsync(ParseResult parsed, CancellationToken cancel)
    {
        var clusters = new ClusterControl(parsed.Layout());
        var cluster = clusters.Find(parsed.GetValue(Cluster));
        var certificates = await clusters.GetCertificatesAsync(cluster, cancel);
        string[] paths = [.. ClusterFiles.Write(Path.GetFullPath(parsed.GetValue(OutFolder)!), cluster.Cluster, certificates)];
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Screen.Line(JsonSerializer.Serialize(paths, PrintedJson.Default.StringArray));
            return 0;
        }

        foreach (var path in paths)
        {
            Screen.Line(path);
        }

        return 0;
    }

    private static async Task<int> InitializeAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var clusters = new ClusterControl(layout);
        var cluster = clusters.Find(parsed.GetValue(Cluster));
        await clusters.InitializeAsync(cluster, ReadPem(parsed.GetValue(SignedCert)!), ReadPem(parsed.GetValue(TrustAnchor)!), cancel);
        Screen.Done($"{cluster.Cluster} is initialised");
        Screen.Line("Next, with the activation code, set the first admin's password:");
        Screen.Command(OwnCommand.In(layout, "cluster activate", "--cluster", cluster.Cluster));
        return 0;
    }

    private static async Task<int> ActivateAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var clusters = new ClusterControl(layout);
        var cluster = clusters.Find(parsed.GetValue(Cluster));
        var code = SecretInput.Read(parsed.GetValue(CodeFile), "One-time activation code");
        var password = SecretInput.Read(parsed.GetValue(PasswordFile), "New password of admin", confirm: true);
        await clusters.ActivateAsync(cluster, code, password, cancel);
        Screen.Done($"{cluster.Cluster} is active; its admin is called admin");
        Screen.Line("Next, create a user for your applications, and give them the cluster's configuration:");
        Screen.Command(OwnCommand.In(layout, "user create", "--cluster", cluster.Cluster, "--name", "app", "--role", "crypto-user"));
        await ShellHint.ShowAsync(layout, cluster, cancel);
        Screen.Line(
            "The cluster has only one admin. If the password is lost, nobody can manage users. Create a second admin: user create --name NAME --role admin"
        );
        return 0;
    }

    private static async Task<int> DescribeAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var clusters = new ClusterControl(layout);
        DeployedCluster[] asked = parsed.GetValue(Cluster) is { } id ? [clusters.Find(id)] : DeploymentFile.Read(layout).Clusters;
        var descriptions = await Task.WhenAll(asked.Select(cluster => clusters.DescribeAsync(cluster, cancel)));
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Screen.Line(JsonSerializer.Serialize(descriptions, PrintedJson.Default.ClusterDescriptionArray));
            return 0;
        }

        Screen.Table(["cluster", "state", "mode", "created"], [.. descriptions.Select(Row)]);
        Screen.Line();
        Screen.Table(
            ["HSM", "cluster", "state", "address", "zone"],
            [
                .. descriptions.SelectMany(cluster =>
                    cluster.Hsms.Select(hsm => new Cell[] { hsm.Hsm, cluster.Cluster, hsm.State.ToText(), hsm.Address, hsm.Zone })
                ),
            ]
        );
        foreach (var hsm in descriptions.SelectMany(cluster => cluster.Hsms).Where(hsm => hsm.Cause.Length > 0))
        {
            Screen.Line($"{hsm.Hsm}: {hsm.Cause}");
        }

        return 0;
    }

    private static Cell[] Row(ClusterDescription cluster) =>
        [
            cluster.Cluster,
            new Cell(
                cluster.State.ToText(),
                cluster.State switch
                {
                    CloudHsmState.Active => Tone.Good,
                    CloudHsmState.Degraded => Tone.Bad,
                    _ => Tone.Waiting,
                }
            ),
            cluster.Mode,
            cluster.Created.ToString("u", System.Globalization.CultureInfo.InvariantCulture),
        ];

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
