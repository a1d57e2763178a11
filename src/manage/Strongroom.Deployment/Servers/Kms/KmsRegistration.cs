using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Wire;

namespace Strongroom.Deployment.Servers.Kms;

/// <summary>Enrols the identity of this machine's KMS server in its cluster.</summary>
public static class KmsRegistration
{
    /// <summary>Creates the deployment's KMS, or returns the existing one. Continues an interrupted run.</summary>
    public static async Task<KmsRecord> CreateAsync(this KmsFiles files, DeployedCluster cluster, HsmClient admin, CancellationToken cancel)
    {
        if (files.Read() is { } existing)
        {
            return existing;
        }

        var publicKey = files.PrepareIdentity();
        var name = await files.ChooseServerNameAsync(cluster, admin, cancel);
        var record = new KmsRecord(KmsRecord.CurrentFormat, cluster.Cluster, name) { IsShared = new ClusterStore(files.Layout, cluster).IsEtcd };
        await admin.EnrolKmsServerAsync(record.Server, publicKey, cancel);
        files.Write(record);
        return record;
    }

    /// <summary>Enrols a withdrawn server with a new identity. Its records and settings stay. Continues an interrupted run.</summary>
    public static async Task ReplaceIdentityAsync(this KmsFiles files, DeployedCluster cluster, HsmClient admin, CancellationToken cancel)
    {
        var name = await files.ChooseServerNameAsync(cluster, admin, cancel);
        await admin.EnrolKmsServerAsync(name, files.PrepareNextIdentity(), cancel);
        files.Write(files.Read()! with { Server = name });
        await files.UseNextIdentityAsync(cancel);
    }

    /// <summary>Creates the identity to enrol if it is missing, and returns its name. If a KMS exists, that is the
    /// server's next identity. With etcd, several machines can have a server, so the name ends with the id of a
    /// local HSM.</summary>
    public static async Task<string> ChooseServerNameAsync(this KmsFiles files, DeployedCluster cluster, HsmClient admin, CancellationToken cancel)
    {
        var publicKey = PrepareKeyToEnrol(files);
        var enrolled = await admin.ListKmsServersAsync(cancel); // An interrupted run may have enrolled this key.
        if (enrolled.FirstOrDefault(server => server.PublicKey.Span.SequenceEqual(publicKey)) is { Name: { } existing })
        {
            return existing;
        }

        var name = KmsFiles.NameOf(publicKey);
        var mayHaveSeveralServers = new ClusterStore(files.Layout, cluster).IsEtcd;
        var hsm = mayHaveSeveralServers ? new ClusterControl(files.Layout).Hsms(cluster).FirstOrDefault() : null;
        return hsm is null ? name : $"{name}.{hsm.Hsm}";
    }

    /// <summary>Returns the change that admins approve, for a name from <see cref="ChooseServerNameAsync"/>.</summary>
    internal static ApprovedChange EnrolmentAs(this KmsFiles files, string name) =>
        new(ApprovedOperation.EnrolKmsServer, name) { Key = PrepareKeyToEnrol(files) };

    private static byte[] PrepareKeyToEnrol(KmsFiles files) => files.Read() is null ? files.PrepareIdentity() : files.PrepareNextIdentity();
}
