using System.Net;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Setup.Ceremony;
using Strongroom.Deployment.Setup.Development;
using Strongroom.Wire;
using static Strongroom.Deployment.Procedures.ProcedureStep;

namespace Strongroom.Deployment.Setup;

/// <summary>The choices of <c>strongroom dev</c> for <see cref="ClusterSetup"/>. The supervisor must run.</summary>
public sealed class DevelopmentSetup(Layout layout, IPEndPoint endpoint, TimeProvider time) : CustomerChoices(layout)
{
    private readonly CustomerAuthority _authority = new(layout.Customer);
    private DevelopmentRecord _values = null!;

    // Tests wait for this command, so the CAs and the endpoint are created while the HSM starts.
    private Task _creatingFiles = Task.CompletedTask;

    public override string Command => "dev";

    public override IEnumerable<(string Name, Role Role)> Users => [(_values.Pin.Split(':')[0], Role.CryptoUser)];

    public override ProcedureStep[] LastSteps => [Change("let HSMs join, and write the files for clients", FinishAsync)];

    internal IHsmCommands Commands { get; init; } = new UnattendedHsmCommands();

    internal IProgress<ProgressReport> Progress { get; init; } = ProgressReport.Ignored;

    private HsmProvisioner Provisioner => new(Layout, Commands, ProgressReport.Ignored, time) { IsInServer = true };

    /// <summary>Returns the KMS's cluster when its HSMs serve.</summary>
    public async Task<DeployedCluster> RunAsync(CancellationToken cancel)
    {
        _values = DevelopmentRecord.Read(Layout);
        Layout.Create();
        InstalledPrograms.Link(Layout);
        if (_values.IsComplete)
        {
            new FolderMove(Layout).CorrectPathsForStart();
        }
        else
        {
            await CreateAsync(cancel);
        }

        var files = new EndpointFiles(Layout);
        var clusters = new ClusterControl(Layout);
        var stored = files.Read() ?? throw EndpointFiles.NoEndpointRefusal(Layout);
        files.Write(stored with { Address = endpoint.Address.ToString(), Port = endpoint.Port });
        new EndpointSetup(Layout, time).AddNames(["localhost", IPAddress.Loopback.ToString(), endpoint.Address.ToString()]);
        var cluster = clusters.Find(new KmsFiles(Layout).Require().Cluster);
        await Task.WhenAll(clusters.Hsms(cluster).Select(hsm => StartAsync(Provisioner, hsm, cancel)));
        return cluster;
    }

    public override Task<DeployedCluster> PrepareClusterAsync(CancellationToken cancel) =>
        Task.FromResult(new DeployedCluster(DevelopmentMode.NewClusterId(Layout), "NON_FIPS", time.GetUtcNow()));

    public override NewHsm ChooseHsm(DeployedCluster cluster, int index) => new(RootsOfTrust.InFile, "a", Layout.Ceremony);

    public override async Task<HsmRunState> StartAsync(HsmProvisioner provisioner, HsmRecord hsm, CancellationToken cancel)
    {
        var status = await new Readiness(Layout, time) { GivesUp = true }.StartOneAsync(hsm.Hsm, cancel);
        await _creatingFiles;
        if (status.State is not (HsmRunState.Blank or HsmRunState.Active))
        {
            throw new RefusalException($"The HSM does not start: {status.Cause}");
        }

        return status.State;
    }

    public override Task<(string Certificate, string Authority)> SignAsync(GetCertificatesReply certificates, CancellationToken cancel) =>
        Task.FromResult((_authority.SignCluster(certificates.ClusterCsr, default, time.GetUtcNow()), _authority.ReadCertificate()));

    public override byte[] ChoosePassword(string user, Role role) => _values.Password();

    public override void CreateEndpoint() =>
        new EndpointSetup(Layout, time).CreateIfMissing(IPAddress.Loopback, endpoint.Port, _values.Region, plainHttp: true);

    private async Task CreateAsync(CancellationToken cancel)
    {
        await using var choices = this; // Disposes this object at the end.
        _creatingFiles = Task.Run(CreateFiles, cancel);
        await Task.WhenAll(new ClusterSetup(Layout, choices, Provisioner, Progress, time).RunAsync(cancel), _creatingFiles);
    }

    private void CreateFiles()
    {
        DevelopmentCeremony.CreateMissingRoots(Layout, ProgressReport.Ignored, time);
        _authority.CreateMissing(time.GetUtcNow(), "Strongroom development");
        new EndpointFiles(Layout).Identities.Change(record => record with { Accounts = [_values.Account] });
        CreateEndpoint();
    }

    private async Task FinishAsync(CancellationToken cancel)
    {
        await Task.WhenAll(PermitJoiningAsync(cancel), ClientFiles.WriteAsync(Layout, Cluster, _values.Pin, cancel));
        (_values with { IsComplete = true }).Write(Layout);
    }
}
