using System.Text;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Clusters.Users;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Servers.Endpoint.Changing;
using Strongroom.Deployment.Setup;
using Strongroom.Deployment.Setup.Ceremony;
using Strongroom.WebConsole;
using Strongroom.Wire;
using static Strongroom.Deployment.Procedures.ProcedureStep;

namespace Strongroom.AdminCli.Quickstart;

/// <summary>The choices of <c>strongroom quickstart</c> for <see cref="ClusterSetup"/>. All secrets are files in DIR.</summary>
/// <param name="wantsEtcd">Null if the user has not chosen a store.</param>
internal sealed class QuickstartSetup(Layout layout, string mode, int hsms, bool? wantsEtcd, bool isVerbose) : CustomerChoices(layout)
{
    private const string CryptoUser = "crypto_user";

    private readonly CustomerFolder _customer = new(layout);
    private Transcript? _transcript;

    public override string Command => QuickstartCommand.Name;

    public override string[] OptionsToContinue => hsms == 1 ? [] : ["--hsms", $"{hsms}"];

    public override int HsmCount => hsms;

    public override IEnumerable<(string Name, Role Role)> Users => [(CryptoUser, Role.CryptoUser)];

    public override ProcedureStep[] FirstSteps =>
        [
            Ensure("begin quickstart.log", () => _transcript = new(Layout.QuickstartLog, isVerbose)),
            Check("check the store", RequireSameStore),
            Ensure("create the identity CAs", () => DevelopmentCeremony.CreateMissingRoots(Layout, Screen.Progress, TimeProvider.System)),
        ];

    public override ProcedureStep[] LastSteps =>
        [
            Ensure("start the servers", cancel => new SupervisorControl(Layout).StartAsync(cancel), id: "start-servers"),
            Ensure("write the files for clients", WriteClientFilesAsync, id: "client-files"),
            Ensure(
                "sign with a key",
                cancel => new FirstSignature(Layout, ToolEnvironment.For(Layout, ClientFiles.TokenLabel, Pin)).ShowAsync(_transcript!, cancel),
                id: "sign"
            ),
            Ensure("wait for the endpoint", cancel => EndpointStart.WaitAsync(Layout, Screen.Progress, TimeProvider.System, cancel), id: "await-endpoint"),
            Ensure("encrypt with a KMS key", cancel => new FirstEncryption(Layout).ShowAsync(_transcript!, cancel), id: "encrypt"),
        ];

    private string Pin => $"{CryptoUser}:{Encoding.UTF8.GetString(ChoosePassword(CryptoUser, Role.CryptoUser))}";

    public override async Task<DeployedCluster> PrepareClusterAsync(CancellationToken cancel)
    {
        var cluster = DeploymentFile.Read(Layout).Clusters.FirstOrDefault() ?? CreateCluster(replaced: Cluster);
        if (cluster.Etcd is { } members)
        {
            await Screen.StepAsync(
                "starting etcd",
                async () =>
                {
                    await new SupervisorControl(Layout).StartAsync(cancel);
                    await new OwnEtcd(Layout, cluster.Id, members).WaitForLeaderAsync(cancel);
                    return members;
                },
                started => $"etcd runs with {started.Length} members, on {string.Join(", ", started.Select(member => member.Address))}"
            );
        }

        return cluster;
    }

    // The first HSM's root of trust is a file. Later HSMs get null, which selects the same kind as the first.
    public override NewHsm ChooseHsm(DeployedCluster cluster, int index) =>
        new(RootOfTrust: index == 0 ? RootsOfTrust.InFile : null, Zone: "a", Layout.Ceremony);

    // Waits only for the first HSM. The others start with it, and the first signature does not need them.
    public override Task<HsmRunState> StartAsync(HsmProvisioner provisioner, HsmRecord hsm, CancellationToken cancel) =>
        hsm != new ClusterControl(Layout).Hsms(Cluster)[0]
            ? Task.FromResult(HsmRunState.Starting)
            : Screen.StepAsync(
                $"starting {hsm.Hsm}",
                () => provisioner.StartAsync(hsm, OwnCommand.In(Layout, Command), cancel),
                _ => $"{hsm.Hsm} runs on {hsm.Address}"
            );

    public override Task<(string Certificate, string Authority)> SignAsync(GetCertificatesReply certificates, CancellationToken cancel) =>
        new CustomerSide(Layout, Cluster).SignAsync(certificates, cancel);

    public override byte[] ChoosePassword(string user, Role role) => _customer.HasPassword(user) ? _customer.ReadPassword(user) : ChooseNewPassword(user, role);

    public override byte[] ChooseNewPassword(string user, Role role)
    {
        _customer.WritePassword(user, RandomPassword.Generate());
        return _customer.ReadPassword(user);
    }

    // A new endpoint also gets the web console. An existing deployment gets it only if the user asks.
    public override void CreateEndpoint()
    {
        var console = new ConsoleFiles(Layout);
        var isNew = !new EndpointFiles(Layout).Exist;
        var endpoint = new EndpointSetup(Layout, TimeProvider.System).CreateIfMissing();
        if (isNew && !console.Exist)
        {
            console.Write(ConsoleFiles.Default(endpoint));
        }
    }

    public override string DescribeCreation(HsmRecord hsm) => $"{hsm.Cluster} is created; its hardware identity is certified under both identity CAs";

    public override string DescribeCertificate() => $"{Cluster.Cluster} is initialised with a certificate of the customer's CA";

    public override string DescribeActivation() => $"{Cluster.Cluster} is active; the admin's password is in {_customer.PasswordFile(InitAnswers.FirstAdmin)}";

    public override string DescribeUser(string user, Role role) => $"created the crypto user {user}; its password is in {_customer.PasswordFile(user)}";

    public override ValueTask DisposeAsync()
    {
        _transcript?.Dispose();
        return base.DisposeAsync();
    }

    // If the new cluster replaces an unfinished one from an earlier run, it keeps that one's mode and kind of store.
    private DeployedCluster CreateCluster(DeployedCluster? replaced)
    {
        var cluster = ClusterControl.New(replaced?.Mode ?? mode, TimeProvider.System);
        return wantsEtcd == true || replaced?.Etcd is not null ? OwnEtcd.Create(Layout, cluster) : cluster;
    }

    private void RequireSameStore()
    {
        var cluster = DeploymentFile.Read(Layout).Clusters.FirstOrDefault();
        if (cluster is not null && wantsEtcd is not null && wantsEtcd != new ClusterStore(Layout, cluster).IsEtcd)
        {
            var place = wantsEtcd.Value ? "in SQLite, not in etcd" : "in etcd, not in SQLite";
            throw new RefusalException(
                $"{cluster.Cluster} in {Layout.Root} has its records {place}, and keeps them there.",
                "Leave --store out, or choose another --dir."
            );
        }
    }

    private async Task WriteClientFilesAsync(CancellationToken cancel)
    {
        await ClientFiles.WriteAsync(Layout, Cluster, Pin, cancel);
        Screen.Done($"wrote {Layout.EnvironmentFile}");
        _transcript!.FinishStep($"{Cluster.Cluster} is active, with an admin, a crypto user and a KMS");
    }
}
