using System.Net;
using Strongroom.Client;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Servers;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Deployment.Setup.Ceremony;
using Strongroom.Wire;

namespace Strongroom.Deployment.Hsms.Adding;

/// <summary>
/// Joins an HSM to a cluster whose other HSMs are on other machines. The new HSM applies, a member admits it, and it joins. Two files carry the application and
/// the admission from machine to machine. The admins' passwords and the roots' keys stay on their machines. The cluster's keys are encrypted for the new HSM.
/// Each step can be repeated after an interruption.
/// </summary>
/// <param name="layout">The deployment's paths on this machine.</param>
public sealed class RemoteJoining(Layout layout, TimeProvider time)
{
    private readonly ClusterControl _clusters = new(layout);

    /// <summary>On the new machine: writes the application of a running, blank HSM.</summary>
    /// <param name="isRootChosen">Whether a person chose its root of trust. It may then be weaker than that of the cluster's other HSMs.</param>
    /// <returns>The SHA-256 of the file.</returns>
    public async Task<string> ApplyAsync(HsmRecord hsm, bool isRootChosen, string file, CancellationToken cancel, bool withServers = false)
    {
        var (server, key) = withServers ? new KmsFiles(layout).Prepare(hsm) : default;
        var application = await ApplyAsync(hsm, cancel) with
        {
            UnchosenRootOfTrust = isRootChosen ? null : hsm.RootOfTrust,
            Directory = layout.Root,
            KmsServer = server,
            KmsKey = key,
        };
        return SentFile.Write(file, application, SentJson.Default.SentApplication);
    }

    /// <summary>On the new machine: returns the application of a running, blank HSM.</summary>
    internal async Task<SentApplication> ApplyAsync(HsmRecord hsm, CancellationToken cancel)
    {
        await using var control = new ControlClient(_clusters.ControlSocket(hsm));
        var application = await control.RequestMembershipAsync(hsm.Cluster, cancel);
        return new(hsm.Cluster, hsm.Hsm, hsm.Address, await control.GetIdentityRequestAsync(cancel), application.ToArray());
    }

    /// <summary>On a machine of the cluster: reads the application, if the file is the one that the new machine wrote.</summary>
    public static SentApplication Read(string file, string sha256) => SentFile.Read(file, sha256, SentJson.Default.SentApplication);

    /// <summary>On a machine of the cluster: certifies the new HSM, has a member admit it, and writes the admission to a file.</summary>
    /// <param name="application">The application of the new HSM.</param>
    /// <param name="ceremony">The folder of the roots that certified the cluster's HSMs.</param>
    /// <param name="passphrase">The passphrase of the roots' keys; empty if they are not encrypted.</param>
    /// <param name="credentials">The admins' approvals. None is needed if the cluster's setting auto-join is on.</param>
    /// <param name="file">The file for the admission.</param>
    /// <returns>The SHA-256 of the file.</returns>
    public async Task<string> AdmitAsync(
        SentApplication application,
        string ceremony,
        ReadOnlyMemory<byte> passphrase,
        WireAdminWord[] credentials,
        string file,
        CancellationToken cancel
    )
    {
        RefuseWeakerRoot(application, _clusters.RootOfTrust(_clusters.Find(application.Cluster)));
        var issued = HsmCertificates.Issue(new CeremonyRoots(ceremony), application.IdentityRequest, passphrase.Span, time.GetUtcNow());
        return SentFile.Write(file, await AdmitAsync(application, issued, credentials, cancel), SentJson.Default.SentAdmission);
    }

    /// <summary>On a machine of the cluster: has a member admit a certified HSM.</summary>
    internal async Task<SentAdmission> AdmitAsync(SentApplication application, HsmCertificates issued, WireAdminWord[] credentials, CancellationToken cancel)
    {
        var cluster = _clusters.Find(application.Cluster);
        var settings = InheritedSettings.Of(layout, cluster, except: application.Hsm);
        await using var member = new ControlClient(_clusters.ControlSocket(await _clusters.ServingHsmAsync(cluster, except: null, cancel)));
        var admission = await member.AdmitRemoteHsmAsync(
            application.Application,
            issued.Owner,
            issued.Manufacturer,
            issued.OwnerRoot,
            issued.ManufacturerRoot,
            credentials,
            cancel
        );
        return new(cluster.Cluster, cluster.Mode, cluster.Created, application.Hsm, issued.Owner, issued.Manufacturer, admission.ToArray())
        {
            Settings = settings,
        };
    }

    // This is checked here, because the new machine can't know how the cluster's other HSMs are unsealed.
    internal static void RefuseWeakerRoot(SentApplication application, string usual)
    {
        if (application.UnchosenRootOfTrust is HsmStatus.KeyInFile and { } root && usual != root)
        {
            throw new DeploymentException(
                $"{application.Hsm} has the root of trust {root}, and the HSMs of {application.Cluster} have {usual}: anyone who copies its directory would have the cluster's keys. On its machine, delete it with `strongroom cluster delete --cluster {application.Cluster}` and repeat `strongroom host enroll` with --root-of-trust {usual}. To keep it as it is, repeat `strongroom host enroll` with --root-of-trust {root}."
            );
        }
    }

    /// <summary>On the new machine: the HSM receives its certificates and the cluster's keys, opens the cluster's store and serves.</summary>
    /// <param name="file">The file with the admission.</param>
    /// <param name="sha256">The SHA-256 of the file, as the machine that wrote the file has shown it.</param>
    /// <returns>The cluster, and the HSM that has joined it.</returns>
    public async Task<(DeployedCluster Cluster, HsmRecord Hsm)> JoinAsync(string file, string sha256, CancellationToken cancel)
    {
        var admission = SentFile.Read(file, sha256, SentJson.Default.SentAdmission);
        var hsm = DeploymentFile.Read(layout).Hsms.FirstOrDefault(known => known.Hsm == admission.Hsm)
            ?? throw new DeploymentException($"{file} is for {admission.Hsm}, which is not in {layout.Root}. Name the folder of its deployment with --dir.");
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

    /// <summary>On the new machine: puts the enrolled KMS server into use, unless that is done.</summary>
    /// <param name="model">The endpoint of another machine.</param>
    internal void CreateServers(HsmRecord hsm, EndpointRecord model, IPAddress address)
    {
        if (new KmsFiles(layout) is var kms && kms.Read() is null)
        {
            var setup = new EndpointSetup(layout, time);
            setup.Run(address, model.Port, model.Region);
            setup.AwaitCertificate();
            kms.Join(hsm);
        }
    }

    internal async Task<DeployedCluster> JoinAsync(HsmRecord hsm, SentAdmission admission, CancellationToken cancel)
    {
        await using var control = new ControlClient(_clusters.ControlSocket(hsm));
        if ((HsmState)(await control.DescribeAsync(cancel)).State == HsmState.Blank)
        {
            if ((await control.GetCertificatesAsync(cancel)).OwnerHardwareCertificate.Length == 0)
            {
                await control.InstallIdentityAsync(admission.OwnerCertificate, admission.ManufacturerCertificate, cancel);
            }

            admission.Settings?.GiveTo(layout, hsm.Id);
            await control.JoinAsync(admission.Admission, cancel);
        }

        var cluster = DeploymentFile.Change(layout, _clusters.Find(hsm.Cluster), known => known with { Mode = admission.Mode, Created = admission.Created });
        _clusters.KeepTrust(cluster, (await control.GetCertificatesAsync(cancel)).TrustAnchor);
        ClientFiles.FollowHsms(layout, cluster);
        await new KmsKeyArrival(layout, time).WaitAsync(hsm, cancel);
        return cluster;
    }
}
