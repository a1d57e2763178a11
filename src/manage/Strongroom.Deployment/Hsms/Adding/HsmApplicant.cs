using System.Net;
using Strongroom.Client;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Wire;

namespace Strongroom.Deployment.Hsms.Adding;

/// <summary>
/// The side of a new HSM in <see cref="HsmAdmission"/>: it writes the application, and joins with the answer. The cluster's keys in that answer are encrypted
/// for this HSM. Each step can be repeated.
/// </summary>
public sealed class HsmApplicant(Layout layout, TimeProvider time)
{
    private readonly ClusterControl _clusters = new(layout);

    /// <summary>Writes the application of a running, blank HSM.</summary>
    /// <param name="isRootChosen">Whether a person chose its root of trust. It may then be weaker than that of the cluster's other HSMs.</param>
    /// <returns>The SHA-256 of the file.</returns>
    public async Task<string> ApplyAsync(HsmRecord hsm, bool isRootChosen, string file, CancellationToken cancel, bool withServers = false)
    {
        var (server, key) = withServers ? new KmsFiles(layout).PrepareJoin(hsm) : default;
        var application = await ApplyAsync(hsm, cancel) with
        {
            UnchosenRootOfTrust = isRootChosen ? null : hsm.RootOfTrust,
            Directory = layout.Root,
            KmsServer = server,
            KmsKey = key,
        };
        return SentFile.Write(file, application, SentJson.Default.SentApplication);
    }

    internal async Task<SentApplication> ApplyAsync(HsmRecord hsm, CancellationToken cancel)
    {
        await using var control = new ControlClient(_clusters.ControlSocket(hsm));
        var application = await control.RequestMembershipAsync(hsm.Cluster, cancel);
        return new(hsm.Cluster, hsm.Hsm, hsm.Address, await control.GetIdentityRequestAsync(cancel), application.ToArray()) { RootOfTrust = hsm.RootOfTrust };
    }

    /// <summary>The HSM receives its certificates and the cluster's keys, opens the cluster's store and serves.</summary>
    /// <param name="sha256">The SHA-256 of the file, as the machine that wrote the file has shown it.</param>
    public async Task<(DeployedCluster Cluster, HsmRecord Hsm)> JoinAsync(string file, string sha256, CancellationToken cancel)
    {
        var admission = SentFile.Read(file, sha256, SentJson.Default.SentAdmission);
        var hsm = DeploymentFile.Read(layout).Hsms.FirstOrDefault(record => record.Hsm == admission.Hsm)
            ?? throw new RefusalException($"{file} is for {admission.Hsm}, which is not in {layout.Root}. Name the folder of its deployment with --dir.");
        var cluster = await JoinAsync(hsm, admission, cancel);
        if (admission.Endpoint is { } endpoint)
        {
            await ClientFiles.WriteMissingAsync(layout, cluster, cancel);
            var isOnAllAddresses = endpoint.Listens.Address.Equals(IPAddress.Any) || endpoint.Listens.Address.Equals(IPAddress.IPv6Any);
            CreateServers(hsm, endpoint, isOnAllAddresses ? endpoint.Listens.Address : IPAddress.Parse(hsm.Address));
            await new Readiness(layout, time).StartAsync(cancel);
        }

        return (cluster, hsm);
    }

    /// <summary>Sets up this machine's endpoint and its enrolled KMS server, unless an earlier run has.</summary>
    /// <param name="model">The endpoint of another machine.</param>
    internal void CreateServers(HsmRecord hsm, EndpointRecord model, IPAddress address)
    {
        var kms = new KmsFiles(layout);
        if (kms.Read() is null)
        {
            var setup = new EndpointSetup(layout, time);
            setup.CreateIfMissing(address, model.Port, model.Region);
            setup.MarkAwaitsCertificate();
            kms.Join(hsm);
        }
    }

    /// <summary>Installs the certificates and the admission if the HSM is blank, and finishes the join.</summary>
    internal async Task<DeployedCluster> JoinAsync(HsmRecord hsm, SentAdmission admission, CancellationToken cancel)
    {
        await using var control = new ControlClient(_clusters.ControlSocket(hsm));
        if ((HsmState)(await control.DescribeAsync(cancel)).State == HsmState.Blank)
        {
            if ((await control.GetCertificatesAsync(cancel)).OwnerHardwareCertificate.Length == 0)
            {
                await control.InstallIdentityAsync(admission.OwnerCertificate, admission.ManufacturerCertificate, cancel);
            }

            admission.Settings?.WriteToHsm(layout, hsm.Id);
            await control.JoinAsync(admission.Admission, cancel);
        }

        var cluster = DeploymentFile.Change(layout, _clusters.Find(hsm.Cluster), record => record with { Mode = admission.Mode, Created = admission.Created });
        await FinishAsync(cluster, hsm, cancel);
        return cluster;
    }

    /// <summary>Runs the steps that remain after the HSM has joined.</summary>
    internal async Task FinishAsync(DeployedCluster cluster, HsmRecord hsm, CancellationToken cancel)
    {
        await using var control = new ControlClient(_clusters.ControlSocket(hsm));
        _clusters.SaveTrustAnchor(cluster, (await control.GetCertificatesAsync(cancel)).TrustAnchor);
        ClientFiles.FollowHsms(layout, cluster);
        await new KmsKeyArrival(layout, time).WaitAsync(hsm, cancel);
    }
}
