using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Wire;

namespace Strongroom.Deployment.Hsms.Adding;

/// <summary>Carries an <see cref="HsmAdmission"/> in files, for a machine that runs no member of etcd. Each method that writes one returns its SHA-256.</summary>
public sealed class HostAdmission(Layout layout, IProgress<ProgressReport> progress, TimeProvider time)
{
    /// <summary>Whether to wait for the admins. Otherwise the command fails until they have approved.</summary>
    public bool Waits { get; init; } = true;

    /// <summary>Reads the application, if the file is the one that the new machine wrote.</summary>
    public static SentApplication Read(string file, string sha256) => SentFile.Read(file, sha256, SentJson.Default.SentApplication);

    /// <summary>Admits an HSM without a KMS server, with the identity CAs in <paramref name="ceremony"/>.</summary>
    /// <param name="passphrase">Empty if the CAs' keys are not encrypted.</param>
    public async Task<string> AdmitAsync(
        SentApplication application,
        string ceremony,
        ReadOnlyMemory<byte> passphrase,
        WireAdminWord[] credentials,
        string file,
        CancellationToken cancel
    )
    {
        var admission = await CreateAdmissionAsync(application, ceremony, passphrase, credentials, cancel);
        return SentFile.Write(file, admission, SentJson.Default.SentAdmission);
    }

    /// <summary>Like <see cref="AdmitAsync"/>, but returns the admission instead of writing it.</summary>
    internal async Task<SentAdmission> CreateAdmissionAsync(
        SentApplication application,
        string ceremony,
        ReadOnlyMemory<byte> passphrase,
        WireAdminWord[] credentials,
        CancellationToken cancel
    )
    {
        var admission = new HsmAdmission(layout, new ClusterControl(layout).Find(application.Cluster));
        admission.Check(application);
        var issued = HsmCertificates.Issue(new CeremonyRoots(ceremony), application.IdentityRequest, passphrase.Span, time.GetUtcNow());
        return await admission.AdmitAsync(application with { KmsServer = null }, issued, credentials, cancel);
    }

    /// <summary>Admits an HSM and its KMS server, such as those of a pod. Admins approve one request for both, and one of them certifies the HSM.</summary>
    public async Task<string> RunAsync(SentApplication application, string file, CancellationToken cancel)
    {
        var cluster = new ClusterControl(layout).Find(application.Cluster);
        var admission = new HsmAdmission(layout, cluster);
        admission.Check(application);
        if (new KmsFiles(layout).Read()?.Cluster != cluster.Cluster || new EndpointFiles(layout).Read() is not { } endpoint)
        {
            throw new RefusalException($"This machine has no KMS for {cluster.Cluster}.", "Repeat `strongroom hsm enroll` without --with-servers.");
        }

        var requests = new PendingRequests(layout, cluster);
        var operations = HsmAdmission.OperationsOf(application);
        var approved = await requests.AwaitAsync(operations, Waits, progress, time, cancel, application.IdentityRequest);
        var answer = await admission.AdmitAsync(application, HsmCertificates.Parse(approved.Answer), PendingRequests.Credentials, cancel);
        return SentFile.Write(file, answer with { Endpoint = endpoint }, SentJson.Default.SentAdmission);
    }
}
