using System.Net;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Manage.Tests.Deployment;

/// <summary>The files of a machine on which nothing runs. It also collects the progress reports.</summary>
internal sealed class MachineFolder : IDisposable, IProgress<ProgressReport>
{
    public const string ClusterName = "cluster-abcdefghijk";

    private readonly TemporaryDirectory _folder = new();

    public MachineFolder()
    {
        Layout = new(_folder["dir"]);
        Layout.Create();
    }

    public Layout Layout { get; }

    public DeployedCluster Cluster { get; private set; } = new(ClusterName, "NON_FIPS", default);

    public MachineList List => new(Layout, Cluster);

    public List<ProgressReport> Reports { get; } = [];

    /// <summary>Returns the machine a, b, c and so on, at 127.0.0.1, 127.0.0.2, 127.0.0.3 and so on.</summary>
    public static Machine Named(char name) => new($"{name}", "a", $"127.0.0.{name - 'a' + 1}", $"<{name}>", "store");

    /// <summary>Returns a path outside the deployment.</summary>
    public string PathOf(string name) => _folder[name];

    public void Save(DeployedCluster cluster) => Cluster = DeploymentFile.Change(Layout, cluster, _ => cluster);

    public void ChangeMember(Func<ManagedMember, ManagedMember> change) => Save(Cluster with { Member = change(Cluster.Member!) });

    /// <summary>Makes this the machine a, with an identity and a member of etcd.</summary>
    public void AddMember(string address = "127.0.0.1")
    {
        Save(Cluster with { Member = new("a", address, "store") { Peers = $"a=https://{address}:2380" } });
        List.Files.CreateIdentity("a", IPAddress.Parse(address));
    }

    public void AddMemberData()
    {
        var member = Path.Combine(List.Files.DataFolderOf("store"), "member");
        Directory.CreateDirectory(Path.Combine(member, "wal"));
        Directory.CreateDirectory(Path.Combine(member, "snap"));
        File.WriteAllText(Path.Combine(member, "wal", "0.wal"), "");
        File.WriteAllText(List.Data.Database, "records");
    }

    public HsmRecord AddHsm(string zone = "a", string address = "127.0.0.1", string root = "file", string json = "{}")
    {
        Save(Cluster);
        var hsm = new HsmRecord(HsmId.New().Value, Cluster.Cluster, address, root, zone);
        Directory.CreateDirectory(Layout.Hsm(hsm.Id));
        File.WriteAllText(Layout.HsmSettings(hsm.Id), json);
        DeploymentFile.Change(Layout, deployment => deployment with { Hsms = [.. deployment.Hsms, hsm] });
        return hsm;
    }

    public void Report(ProgressReport value) => Reports.Add(value);

    public void Dispose() => _folder.Dispose();
}
