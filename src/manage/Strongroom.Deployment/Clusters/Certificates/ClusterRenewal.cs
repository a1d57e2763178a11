using Strongroom.Client;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Setup.Ceremony;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clusters.Certificates;

/// <summary>Renews the certificates that a cluster's HSMs keep. It uses their control sockets, so it also works after a certificate has expired.</summary>
public sealed class ClusterRenewal(Layout layout, DeployedCluster cluster)
{
    private readonly ClusterControl _clusters = new(layout);

    /// <summary>Returns the request for a new certificate of the cluster's present key, in PEM.</summary>
    public async Task<string> RequestAsync(CancellationToken cancel)
    {
        var hsm = await _clusters.ServingHsmAsync(cluster, except: null, cancel);
        return new HsmClusterFiles(layout, hsm.Id).ReadRequest()
            ?? throw new RefusalException($"{hsm.Hsm} does not have the key of {cluster.Cluster} yet. `strongroom status` shows the next step.");
    }

    /// <summary>Installs the cluster's new certificate, and gives its CA to the clients of this machine.</summary>
    public async Task RenewCertificateAsync(string certificate, string trustAnchor, WireAdminWord[] credentials, CancellationToken cancel)
    {
        await AskServingAsync(hsm => hsm.RenewCertificateAsync(certificate, trustAnchor, credentials, cancel), cancel);
        await ClientFiles.FollowAuthorityAsync(layout, cluster, cancel);
    }

    /// <summary>Registers a CA for client certificates, given in PEM, and returns its reference.</summary>
    /// <param name="replaces">The reference of the trust anchor that it replaces, or 0 for none.</param>
    public async Task<ulong> RenewClientAuthorityAsync(string certificates, ulong replaces, WireAdminWord[] credentials, CancellationToken cancel)
    {
        var reference = 0UL;
        await AskServingAsync(async hsm => reference = await hsm.RenewTrustAnchorAsync(certificates, replaces, credentials, cancel), cancel);
        return reference;
    }

    /// <summary>Returns the named HSM, or all HSMs of this machine that have joined the cluster.</summary>
    public HsmRecord[] FindHsms(string? hsmId)
    {
        HsmRecord[] hsms = [.. _clusters.Hsms(cluster).Where(hsm => hsmId is null ? layout.HasJoined(hsm.Id) : hsm.Hsm == hsmId)];
        if (hsms.Length == 0)
        {
            throw new RefusalException($"{cluster.Cluster} has no {hsmId ?? "HSM"} on this machine.", OwnCommand.In(layout, "hsm list"));
        }

        return hsms;
    }

    /// <summary>Certifies an HSM's identity key again under the same roots.</summary>
    public async Task RenewIdentityAsync(HsmRecord hsm, CeremonyRoots roots, ReadOnlyMemory<byte> passphrase, DateTimeOffset now, CancellationToken cancel)
    {
        await AskAsync(hsm, async control =>
        {
            var issued = roots.Certify(await control.GetIdentityRequestAsync(cancel), passphrase.Span, now);
            var ownerRoot = roots.Certificate(RootKind.Owner);
            var manufacturerRoot = roots.Certificate(RootKind.Manufacturer);
            await control.RenewIdentityAsync(issued.Owner, issued.Manufacturer, ownerRoot, manufacturerRoot, cancel);
        });
        roots.CopyCertificatesTo(layout.Hsm(hsm.Id));
    }

    public async Task RenewEtcdAsync(IProgress<ProgressReport> progress, TimeProvider time, CancellationToken cancel)
    {
        var members = cluster.Etcd
            ?? throw new RefusalException($"`up` runs no etcd for {cluster.Cluster}.", "For an etcd that you run yourself, see docs/operate/certificates.md.");
        using var heldLock = await HsmChanges.BeginAsync(layout, progress, time, cancel);
        await new OwnEtcd(layout, cluster.Id, members, time).RenewAsync(new SupervisorControl(layout, time).RestartAsync, cancel);
        progress.Done("etcd serves with new certificates");
    }

    private async Task AskServingAsync(Func<ControlClient, Task> ask, CancellationToken cancel) =>
        await AskAsync(await _clusters.ServingHsmAsync(cluster, except: null, cancel), ask);

    private async Task AskAsync(HsmRecord hsm, Func<ControlClient, Task> ask)
    {
        await using var control = new ControlClient(_clusters.ControlSocket(hsm));
        await ask(control);
    }
}
