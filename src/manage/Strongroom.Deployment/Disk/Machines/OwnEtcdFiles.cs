using System.Net;
using Strongroom.Deployment.Machines.Etcd.Configuration;

namespace Strongroom.Deployment.Disk.Machines;

/// <summary>DIR/clusters/CLUSTER/etcd: the certificates, logs and data of an etcd whose members are all on this machine.</summary>
internal sealed class OwnEtcdFiles(Layout layout, ClusterId cluster)
{
    // The name of the certificate and key with which the HSMs of this machine identify themselves.
    private const string HsmCertificateName = "hsms";

    public string Folder => layout.Etcd(cluster);

    public string Authority => Path.Combine(Folder, "ca.crt");

    /// <summary>Returns the members with these names that have data in DIR, each with the folder of its etcd.</summary>
    public static IEnumerable<(string Folder, string Name)> FindMembers(Layout layout, string[] names) =>
        from clusterFolder in IfPresent.ListFolders(layout.Clusters)
        from name in names
        let folder = Path.Combine(clusterFolder, "etcd")
        where Directory.Exists(Path.Combine(folder, name))
        select (folder, name);

    public string CertificateOf(string name) => Path.Combine(Folder, $"{name}.crt");

    public string KeyOf(string name) => Path.Combine(Folder, $"{name}.key");

    public string LogOf(string name) => Path.Combine(Folder, $"{name}.log");

    public string DataOf(string name) => Path.Combine(Folder, name);

    public EtcdAccess AccessTo(IEnumerable<EtcdMember> members) =>
        new([.. members.Select(member => $"{member.Address}:{Ports.EtcdClient}")], Authority, CertificateOf(HsmCertificateName), KeyOf(HsmCertificateName));

    public string[] ListCertificates() => Directory.GetFiles(Folder, "*.crt");

    public void CreateFolder() => Directory.CreateDirectory(Folder, PrivateFile.OwnerOnlyDirectory);

    public void CreateCertificates(IEnumerable<EtcdMember> members, DateTimeOffset now) =>
        EtcdCertificates.Create(
            Folder,
            [.. members.Select(member => (member.Name, IPAddress.Parse(member.Address))), (HsmCertificateName, IPAddress.Loopback)],
            now
        );
}
