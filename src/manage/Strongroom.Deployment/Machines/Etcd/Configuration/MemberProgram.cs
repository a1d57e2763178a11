using System.Globalization;
using System.Net;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Processes;

namespace Strongroom.Deployment.Machines.Etcd.Configuration;

/// <summary>Describes the start of a <see cref="ManagedMember"/>.</summary>
public static class MemberProgram
{
    public const string Name = "etcd";
    public const int ClientPort = Ports.EtcdClient;
    public const int PeerPort = Ports.EtcdPeer;

    /// <summary>The largest database that etcd's makers recommend.</summary>
    public const long QuotaBytes = 8L << 30;

    /// <summary>While etcd uses more, the KMS can't write through its gate.</summary>
    public const long KmsQuotaBytes = 6L << 30;

    public static string ClientAddress(string address) => new IPEndPoint(IPAddress.Parse(address), ClientPort).ToString();

    public static string PeerUrl(string address) => $"https://{new IPEndPoint(IPAddress.Parse(address), PeerPort)}";

    /// <summary>Returns the members that must run: etcd lists them, and no transfer or repair stops them.</summary>
    internal static IEnumerable<ChildProgram> ListWanted(Layout layout, DeploymentRecord deployment) =>
        from cluster in deployment.Clusters
        where cluster.Member is { Peers: not null, Transfer: null }
        let files = new MemberFiles(layout, cluster.Id)
        let data = new MemberData(files, cluster.Member!.Store)
        where !data.IsSuspended
        let program = Of(files, cluster.Member!, isNew: false)
        select program with
        {
            FindObstacle = () => new MemberUpgrade(files, cluster.Member!.Store).FindObstacle() ?? program.FindObstacle(),
            Prepare = data.CopyAtStartAsync,
        };

    /// <summary>Describes the etcd members with data in DIR, well enough to stop them but not to start them.</summary>
    internal static IEnumerable<ChildProgram> ListWithData(Layout layout) =>
        from files in MemberFiles.ListAll(layout)
        from data in files.ListData()
        select Of(files, data, options: []);

    /// <summary>Returns the program and options that start this machine's member.</summary>
    /// <param name="isNew">Whether to create a new etcd. The supervisor passes false, because otherwise a sole member
    /// that has lost its data would start empty.</param>
    internal static ChildProgram Of(MemberFiles files, ManagedMember member, bool isNew)
    {
        var client = $"https://{ClientAddress(member.Address)}";
        var peer = PeerUrl(member.Address);
        var data = files.DataFolderOf(member.Store);

        string[] options =
        [
            $"name={member.Name}",
            $"listen-client-urls={client}",
            $"advertise-client-urls={client}",
            $"listen-peer-urls={peer}",
            $"initial-advertise-peer-urls={peer}",
            $"initial-cluster={member.Peers}",
            $"initial-cluster-token={member.Store}",
            $"initial-cluster-state={(isNew ? "new" : "existing")}",
            "pre-vote",
            string.Create(CultureInfo.InvariantCulture, $"heartbeat-interval={member.ElectionTimeoutMs / 10}"),
            string.Create(CultureInfo.InvariantCulture, $"election-timeout={member.ElectionTimeoutMs}"),
            .. CommonOptions(files, files.Trusted),
        ];
        return Of(files, data, ["--data-dir", data, .. options.Select(option => $"--{option}")]) with
        {
            FindObstacle = () =>
                isNew || files.CanStart(member.Store) ? null : $"has lost its data in {data}, and must not vote before it has copied the store again",
        };
    }

    /// <summary>Describes a temporary etcd that serves a snapshot. Its ports differ from the real member's.</summary>
    internal static ChildProgram ForSnapshotReader(MemberFiles files, string data, IPEndPoint clients, IPEndPoint peers)
    {
        string[] options =
        [
            $"listen-client-urls=https://{clients}",
            $"advertise-client-urls=https://{clients}",
            $"listen-peer-urls=https://{peers}",
            .. CommonOptions(files, files.Certificate),
        ];
        return Of(files, data, ["--data-dir", data, .. options.Select(option => $"--{option}")]) with { LogFile = Path.Combine(files.Folder, "reader.log") };
    }

    private static string[] CommonOptions(MemberFiles files, string trusted)
    {
        string[] tls = ["client-cert-auth", $"trusted-ca-file={trusted}", $"cert-file={files.Certificate}", $"key-file={files.Key}"];
        return
        [
            "logger=zap",
            "log-outputs=stderr",
            "log-level=warn",
            string.Create(CultureInfo.InvariantCulture, $"quota-backend-bytes={QuotaBytes}"),
            .. tls,
            .. tls.Select(option => $"peer-{option}"),
        ];
    }

    // The supervisor stops the member with SIGKILL, because after SIGTERM etcd waits seconds for its clients. That is
    // safe: etcd has written everything that it acknowledged, and EtcdMemberKeeper hands over the lead first.
    private static ChildProgram Of(MemberFiles files, string data, string[] options) =>
        new(Name, "etcd", options, OwnEtcd.Environment, files.Log)
        {
            StopsByKill = true,
            StaysEndedAfterSuccess = true,
            Identity = ["--data-dir", data],
        };
}
