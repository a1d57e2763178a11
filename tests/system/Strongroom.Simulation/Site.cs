using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Setup.Init;

namespace Strongroom.Simulation;

/// <summary>
/// One deployment with its people and its model, for one story. It begins as <c>strongroom init</c> leaves it. With shared stores, two more machines have
/// joined. <see cref="Layout"/> and all members that use it mean the machine <see cref="Here"/>.
/// </summary>
internal sealed class Site
{
    // A fixed date, so that a story passes the same ends of days and years in each run.
    private static readonly DateTimeOffset Start = new(2045, 3, 1, 9, 0, 0, TimeSpan.Zero);

    private readonly Func<Layout, IMachine> _newMachine;
    private readonly SharedStores? _shared;
    private readonly AsyncLocal<Host> _here = new();
    private int _hostNames;

    public Site(Func<Layout, IMachine> newMachine, SharedStores? shared)
    {
        (_newMachine, _shared) = (newMachine, shared);
        Hosts = [NewHost()];
        (Admins, Operator, Aws, Backups, Passphrases) = (new(this), new(this), new(this), new(this), new(Machine));
    }

    /// <summary>The folder for everything that people keep away from the machine.</summary>
    public static string Safe => Path.Combine(Disk.Root, "safe");

    public static string BackupRepository => Path.Combine(Disk.Root, "region");

    public static string UnmountedRepository => BackupRepository + ".away";

    /// <summary>A folder that no fault affects.</summary>
    public static string Scratch => Disk.Root + ".scratch";

    /// <summary>The machines that are not lost.</summary>
    public List<Host> Hosts { get; }

    public Host[] Serving => [.. Hosts.Where(host => !host.IsStopped && !host.IsCutOff)];

    public bool IsAnyAway => Serving.Length < Hosts.Count;

    public bool AreAllHsmsServing => !IsAnyAway && Model.LeftSealed.Count == 0;

    /// <summary>The machine of the present act or check. If that one is stopped or lost, people go to another one.</summary>
    public Host Here
    {
        get => _here.Value is { IsStopped: false } host ? host : Serving.FirstOrDefault() ?? Hosts[0];
        set => _here.Value = value;
    }

    public bool HasSharedStores => _shared is not null;

    /// <summary>Null unless the stores are in a real etcd.</summary>
    public EtcdAccess? Etcd => Machine.Etcd?.Access;

    public bool HasLocalStores => !HasSharedStores && Etcd is null;

    public Layout Layout => Here.Layout;

    public IMachine Machine => Here.Machine;

    public string ClusterId { get; private set; } = "";

    public Model Model { get; } = new();

    public Admins Admins { get; }

    public Operator Operator { get; }

    public Passphrases Passphrases { get; }

    public HsmPrograms Programs => Here.Programs;

    public AwsPrograms Aws { get; }

    public KmipDatabase Kmip => Here.Kmip;

    public BackupRules Backups { get; }

    public List<Acts.OldCopy> Copies { get; } = [];

    public ClusterControl Clusters => new(Layout);

    public DeployedCluster Cluster => Clusters.Find(null);

    public HsmRecord[] Hsms => DeploymentFile.Read(Layout).Hsms;

    public HsmRecord[] UnsealedHsms => [.. Hsms.Where(hsm => !Model.LeftSealed.Contains(hsm.Hsm))];

    public bool IsRegionAway => !Directory.Exists(BackupRepository);

    public string FolderOf(string hsm) => Layout.Hsm(HsmId.Parse(hsm));

    /// <summary>Returns a machine that is not yet one of <see cref="Hosts"/>.</summary>
    public Host NewHost()
    {
        var root = Path.Combine(Disk.Root, $"m{++_hostNames}");
        var host = new Host(this, root, _newMachine(new(root)));
        _shared?.Add(host);
        return host;
    }

    /// <summary>Runs something on each of the machines, one after the other.</summary>
    public async Task AtAsync(IEnumerable<Host> hosts, Func<Task> act)
    {
        foreach (var host in hosts.ToArray())
        {
            Here = host;
            await act();
        }
    }

    /// <summary>Runs a command on this machine, unless it has succeeded before. The note of that is a file, so a crash can take it back.</summary>
    public async Task<string> OnceAsync(string command, Func<Task<string>> run)
    {
        var note = Path.Combine(Layout.Root, $"{command}.succeeded");
        if (!File.Exists(note))
        {
            PrivateFile.Write(note, await run());
        }

        return await File.ReadAllTextAsync(note);
    }

    public async Task CreateAsync()
    {
        Disk.Reset();
        Folders.Delete(Disk.Root);
        Folders.Delete(Scratch);
        Clock.WaitsForScripts = HasSharedStores;
        Clock.Jump(Start - DateTimeOffset.UtcNow);
        Directory.CreateDirectory(BackupRepository);
        Directory.CreateDirectory(Scratch);

        // Without passphrases, which would take a second to check.
        new CeremonyRoots(Safe).Create("Example", [], DateTimeOffset.UtcNow);
        Tests.QuickAuthority.Create(new CustomerAuthority(Safe));
        Admins.CreateKeys();
        var answers = new InitAnswers
        {
            Ceremony = Safe,
            Ca = Safe,
            AdminKeys = Safe,
            Mode = "NON_FIPS",
            RootOfTrust = RootsOfTrust.InFile,
            Machine = HasSharedStores ? Here.Name : null,
            Hsms = HasSharedStores ? [$"{Here.Address}"] : [InitAnswers.Local, InitAnswers.Local],
            Admins = Admins.Names,
            Applications = [],
            Kms = HasSharedStores ? $"{Here.Address}" : InitAnswers.Local,
            Backups = BackupRepository,
            Etcd = Etcd,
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
        ClusterId = Cluster.Cluster;
        while (HasSharedStores && Hosts.Count < Acts.MachineActs.MaxHosts)
        {
            var joining = Acts.MachineActs.Add(this);
            await joining.BeforeAsync!();
            await joining.RunAsync(CancellationToken.None);
        }

        await setup.BackUpAsync(CancellationToken.None);
        Model.Set(Admins.Quorum, "2");
        Model.Set(Acts.UserActs.Retention, "30d");
        Backups.Follow(Model.Facts);
    }

    /// <summary>Makes all programs connect again, as after their restart.</summary>
    public Task ReconnectAsync() => Task.WhenAll(Hosts.Select(host => host.DisconnectAsync()));

    public Task StartAsync() => Task.WhenAll(Hosts.Where(host => !host.IsStopped).Select(host => host.Machine.StartAsync()));

    public async Task StopAsync()
    {
        await ReconnectAsync();
        await Task.WhenAll(Hosts.Select(host => host.Machine.StopAsync()));
    }
}
