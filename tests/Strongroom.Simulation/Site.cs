using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Ceremony;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Init;
using Strongroom.Deployment.Users;

namespace Strongroom.Simulation;

/// <summary>One deployment with its people and its model, for one story. It begins as <c>strongroom init</c> leaves it.</summary>
internal sealed class Site
{
    // A fixed date, so that a story passes the same ends of days and years in each run.
    private static readonly DateTimeOffset Start = new(2045, 3, 1, 9, 0, 0, TimeSpan.Zero);

    private readonly string _root;

    public Site(Layout layout, IMachine machine)
    {
        (_root, Machine) = (layout.Root, machine);
        (Admins, Operator, Programs, Aws, Backups, Passphrases) = (new(this), new(this), new(this), new(this), new(this), new(machine));
        Kmip = new(this);
    }

    /// <summary>The folder for everything that people keep away from the machine.</summary>
    public static string Safe => Path.Combine(Disk.Root, "safe");

    public static string RegionStore => Path.Combine(Disk.Root, "region");

    public static string UnmountedRegionStore => RegionStore + ".away";

    /// <summary>A folder that no fault affects.</summary>
    public static string Scratch => Disk.Root + ".scratch";

    /// <summary>A new one each time, because each has its own view of the deployment's records, as a process has.</summary>
    public Layout Layout => new(_root);

    public IMachine Machine { get; }

    public Model Model { get; } = new();

    public Admins Admins { get; }

    public Operator Operator { get; }

    public Passphrases Passphrases { get; }

    public HsmPrograms Programs { get; }

    public AwsPrograms Aws { get; }

    public KmipDatabase Kmip { get; }

    public BackupRules Backups { get; }

    public List<Acts.OldCopy> Copies { get; } = [];

    public ClusterControl Clusters => new(Layout);

    public DeployedCluster Cluster => Clusters.Find(null);

    public HsmRecord[] Hsms => DeploymentFile.Read(Layout).Hsms;

    public HsmRecord[] UnsealedHsms => [.. Hsms.Where(hsm => !Model.LeftSealed.Contains(hsm.Hsm))];

    public bool IsRegionAway => !Directory.Exists(RegionStore);

    public string FolderOf(string hsm) => Layout.Hsm(HsmId.Parse(hsm));

    public async Task CreateAsync()
    {
        Disk.Reset();
        Folders.Delete(Disk.Root);
        Folders.Delete(Scratch);
        Clock.Jump(Start - DateTimeOffset.UtcNow);
        Directory.CreateDirectory(RegionStore);
        Directory.CreateDirectory(Scratch);

        // Without passphrases, which would take a second to check.
        new CeremonyRoots(Safe).Create("Example", [], DateTimeOffset.UtcNow);
        CreateAuthority(new CustomerAuthority(Safe));
        Admins.CreateKeys();
        var answers = new InitAnswers
        {
            Ceremony = Safe,
            Ca = Safe,
            AdminKeys = Safe,
            Mode = "NON_FIPS",
            RootOfTrust = RootsOfTrust.InFile,
            Hsms = [InitAnswers.Local, InitAnswers.Local],
            Admins = Admins.Names,
            Applications = [],
            Kms = InitAnswers.Local,
            Backups = RegionStore,
            Etcd = Machine.Etcd?.Access,
        };
        var setup = new ProductionSetup(Layout, Passphrases, Transcript.Commands, TimeProvider.System, answers, (_, _, _) => [Admins.Password]);
        await Machine.StartAsync();
        await setup.RunAsync(CancellationToken.None);
        foreach (var user in HsmPrograms.Users)
        {
            await Admins.ChangeAsync(new ApprovedChange(ApprovedOperation.CreateUser, user, Role.CryptoUser), admin =>
                admin.CreateUserAsync(user, Role.CryptoUser, Admins.Password)
            );
        }

        Aws.CreateUsers();
        Kmip.StartServer();
        await setup.BackUpAsync(CancellationToken.None);
        Model.Set(Admins.Quorum, "2");
        Model.Set(Acts.UserActs.Retention, "30d");
        Backups.Follow(Model.Facts);
    }

    /// <summary>Makes all programs connect again, as after their restart.</summary>
    public async Task ReconnectAsync()
    {
        await Programs.DisconnectAsync();
        Aws.Disconnect();
        Kmip.Disconnect();
    }

    public async Task StopAsync()
    {
        await ReconnectAsync();
        await Machine.StopAsync();
    }

    // Every connection checks this CA's signature, which is ten times faster on P-256 than on the default curve. It expires early, so that stories see that.
    private static void CreateAuthority(CustomerAuthority files)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=Example CA", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddMinutes(-5), DateTimeOffset.UtcNow.AddYears(1));
        PrivateFile.Write(files.KeyFile, key.ExportPkcs8PrivateKeyPem());
        PrivateFile.Write(files.CertificateFile, certificate.ExportCertificatePem());
    }
}
