using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Machines.Joining;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Kms;

namespace Strongroom.Deployment.Hsms.Adding;

/// <summary>
/// Admits the HSM and the KMS server of a machine that runs no member of etcd, such as a pod. Admins approve one request for both, as for
/// <see cref="MachineJoin"/>.
/// </summary>
public sealed class HostAdmission(Layout layout, IProgress<ProgressReport> progress, TimeProvider time)
{
    /// <summary>Whether to wait for the admins. Otherwise the command fails until they have approved.</summary>
    public bool Waits { get; init; } = true;

    /// <summary>Writes the admission to a file, and returns the file's SHA-256.</summary>
    public async Task<string> RunAsync(SentApplication application, string file, CancellationToken cancel)
    {
        var clusters = new ClusterControl(layout);
        var cluster = clusters.Find(application.Cluster);
        RemoteJoining.RefuseWeakerRoot(application, clusters.RootOfTrust(cluster));
        if (application is not { KmsServer: { } server, KmsKey: [_, ..] key } || !server.All(letter => letter is > ' ' and <= '~'))
        {
            throw new RefusalException("The request to join has no valid KMS server.", "Repeat `strongroom host enroll`.");
        }

        if (new KmsFiles(layout).Read()?.Cluster != cluster.Cluster || new EndpointFiles(layout).Read() is not { } endpoint)
        {
            throw new RefusalException($"This machine has no KMS for {cluster.Cluster}.", "Repeat `strongroom host enroll` without --with-servers.");
        }

        var admit = ApprovalActs.AdmitHsm(HsmId.Parse(application.Hsm).Value, JoinRequest.IdentityKeyOf(application.IdentityRequest), cluster.Cluster);
        var acts = $"{admit}\n{ApprovalActs.EnrolKmsServer(server, key)}";
        var approved = await new PendingRequests(layout, cluster).AwaitAsync(acts, Waits, progress, time, cancel, application.IdentityRequest);
        var admission = await new RemoteJoining(layout, time).AdmitAsync(
            application,
            HsmCertificates.Parse(approved.Answer),
            PendingRequests.Credentials,
            cancel
        );
        await using var control = new ControlClient(clusters.ControlSocket(await clusters.ServingHsmAsync(cluster, except: null, cancel)));
        await control.ChangeKmsServerAsync(server, key, PendingRequests.Credentials, cancel);
        return SentFile.Write(file, admission with { Endpoint = endpoint }, SentJson.Default.SentAdmission);
    }
}
