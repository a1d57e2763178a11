using System.Net;
using System.Text;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Clusters.Users;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Deployment.Setup.Ceremony;
using Strongroom.Deployment.Setup.Development;
using Strongroom.Wire;

namespace Strongroom.Deployment.Setup;

/// <summary>Creates the cluster, the endpoint and the KMS of development mode, with the same steps as in production. The supervisor must run.</summary>
public sealed class DevelopmentSetup(Layout layout, TimeProvider time)
{
    private static readonly Progress<ProgressReport> Silent = new();

    private readonly ClusterControl _clusters = new(layout);
    private readonly CustomerAuthority _authority = new(layout.Customer);
    private readonly HsmProvisioner _provisioner = new(layout, new UnattendedHsmCommands(), Silent, time) { IsInServer = true };

    /// <summary>Returns the KMS's cluster when its HSMs serve.</summary>
    /// <param name="endpoint">The address for clients on this machine.</param>
    public async Task<DeployedCluster> RunAsync(IPEndPoint endpoint, CancellationToken cancel)
    {
        var values = DevelopmentRecord.Read(layout);
        layout.Create();
        InstalledPrograms.Link(layout);
        if (values.IsComplete)
        {
            ShellEnvironment.FollowMove(layout);
        }
        else
        {
            await CreateAsync(values, endpoint.Port, cancel);
            (values with { IsComplete = true }).Write(layout);
        }

        var files = new EndpointFiles(layout);
        files.Write((files.Read() ?? throw EndpointFiles.Missing(layout)) with { Address = endpoint.Address.ToString(), Port = endpoint.Port });
        EndpointEnvironment.Write(layout);
        var cluster = _clusters.Find(new KmsFiles(layout).Require().Cluster);
        await Task.WhenAll(_clusters.Hsms(cluster).Select(hsm => StartAsync(hsm, cancel)));
        return cluster;
    }

    private async Task CreateAsync(DevelopmentRecord values, int port, CancellationToken cancel)
    {
        var cluster = new DeployedCluster(DevelopmentMode.NewClusterId(layout), "NON_FIPS", time.GetUtcNow());
        var starting = Task.Run(
            async () => await StartAsync(await _provisioner.CreateAsync(cluster, new NewHsm(RootsOfTrust.InFile, "a", layout.Ceremony), cancel), cancel),
            cancel
        );
        await Task.WhenAll(starting, Task.Run(() => CreateFiles(values, port), cancel));
        await _provisioner.CertifyAsync(await starting, layout.Ceremony, default, cancel);
        var created = await _clusters.CreateClusterAsync(cluster, cancel);
        var signed = _authority.SignCluster((await _clusters.GetCertificatesAsync(cluster, cancel)).ClusterCsr, default, time.GetUtcNow());
        await _clusters.InitializeAsync(cluster, signed, await File.ReadAllTextAsync(_authority.CertificateFile, cancel), cancel);
        await _clusters.ActivateAsync(cluster, Encoding.UTF8.GetBytes(created.ActivationCode), values.Password(), cancel);
        await using var admin = await UserLogin.LoginAsync(
            _clusters,
            cluster,
            Wire.Role.Admin,
            "admin",
            [values.Password()],
            _ => throw new NotSupportedException(),
            cancel
        );
        await Task.WhenAll(
            admin.CreateUserAsync(values.Pin.Split(':')[0], Wire.Role.CryptoUser, values.Password(), cancel),
            admin.ChangeSettingsAsync([new WireSetting("auto-join", "on")], cancel),
            new KmsFiles(layout).CreateAsync(cluster, admin, cancel),
            ClientFiles.WriteAsync(layout, cluster, values.Pin, cancel)
        );
    }

    private void CreateFiles(DevelopmentRecord values, int port)
    {
        DevelopmentCeremony.CreateMissingRoots(layout, Silent, time);
        _authority.CreateMissing(time.GetUtcNow(), "Strongroom development");
        new EndpointFiles(layout).Identities.Change(record => record with { Accounts = [values.Account] });

        new EndpointSetup(layout, time).Run(IPAddress.Loopback, port, values.Region, plainHttp: true);
    }

    private async Task<HsmRecord> StartAsync(HsmRecord hsm, CancellationToken cancel) =>
        await new Readiness(layout, time) { GivesUp = true }.StartOneAsync(hsm.Hsm, cancel) is { State: not (HsmRunState.Blank or HsmRunState.Active) } status
            ? throw new DeploymentException($"The HSM does not start: {status.Cause}")
            : hsm;
}
