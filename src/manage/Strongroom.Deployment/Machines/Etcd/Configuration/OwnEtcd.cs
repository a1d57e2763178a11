using System.Security.Cryptography;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Processes;

namespace Strongroom.Deployment.Machines.Etcd.Configuration;

/// <summary>
/// An etcd with three members on this machine. <c>up</c> runs it for one cluster, together with the cluster's HSMs. All its files are in
/// DIR/clusters/CLUSTER/etcd.
/// </summary>
public sealed class OwnEtcd(Layout layout, ClusterId cluster, IReadOnlyList<EtcdMember> members, TimeProvider? time = null)
{
    private static readonly string[] Names = ["etcd-a", "etcd-b", "etcd-c"];
    private static readonly TimeSpan ReadyWithin = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(2);

    internal static readonly Dictionary<string, string> Environment = new()
    {
        ["PATH"] = SystemPrograms.SearchPath,
        ["HOME"] = "/nonexistent",
        ["LANG"] = "C",
    };

    private readonly OwnEtcdFiles _files = new(layout, cluster);

    private readonly TimeProvider _time = time ?? TimeProvider.System;

    public IReadOnlyList<EtcdMember> Members => members;

    /// <summary>The etcds that <c>up</c> runs for the clusters of a DIR.</summary>
    public static IEnumerable<OwnEtcd> Of(Layout layout, DeploymentRecord deployment, TimeProvider? time = null) =>
        from cluster in deployment.Clusters
        where cluster.Etcd is not null
        select new OwnEtcd(layout, cluster.Id, cluster.Etcd!, time);

    /// <summary>How the HSMs of this machine connect to it.</summary>
    public EtcdAccess Access => _files.AccessTo(members);

    /// <param name="path">The folders in which programs are searched, as in PATH.</param>
    /// <exception cref="RefusalException">etcd is not installed.</exception>
    public static void RequireInstalled(string? path = null)
    {
        if (!ThisHost.HasProgram("etcd", path ?? SystemPrograms.SearchPath))
        {
            throw new RefusalException("etcd is not installed.", Problem.EtcdMissing);
        }
    }

    /// <summary>Creates the certificates, and adds the cluster with the members to strongroom.json. The supervisor starts the members.</summary>
    public static DeployedCluster Create(Layout layout, DeployedCluster cluster)
    {
        RequireInstalled();
        layout.Create();
        var takenAddresses = DeploymentFile.Read(layout).Hsms.Select(hsm => hsm.Address).ToHashSet();
        var members = new List<EtcdMember>();
        foreach (var name in Names)
        {
            var address = HsmAddress.Choose(takenAddresses, Ports.EtcdClient, Ports.EtcdPeer).ToString();
            takenAddresses.Add(address);
            members.Add(new EtcdMember(name, address));
        }

        var files = new OwnEtcdFiles(layout, cluster.Id);
        files.CreateFolder();
        files.CreateCertificates(members, TimeProvider.System.GetUtcNow());
        var withEtcd = cluster with { Etcd = [.. members] };
        DeploymentFile.Change(layout, deployment => deployment with { Clusters = [.. deployment.Clusters, withEtcd] });
        return withEtcd;
    }

    /// <summary>
    /// Replaces the CA and all certificates, because the CA's key was not kept. The members read the CA only when they start, so they are restarted.
    /// The HSMs read the files again by themselves.
    /// </summary>
    /// <param name="restart">Restarts the member with this name.</param>
    public async Task RenewAsync(Func<string, CancellationToken, Task> restart, CancellationToken cancel)
    {
        _files.CreateCertificates(members, _time.GetUtcNow());
        foreach (var member in members)
        {
            await restart(member.Name, cancel);
        }

        await WaitForLeaderAsync(cancel);
    }

    internal IEnumerable<ChildProgram> Programs() => members.Select(member => DescribeProgram(_files.Folder, member.Name, BuildOptions(member)));

    /// <summary>Describes all members with data in DIR, even unlisted ones, well enough to stop them.</summary>
    internal static IEnumerable<ChildProgram> ProgramsIn(Layout layout) =>
        OwnEtcdFiles.FindMembers(layout, Names).Select(member => DescribeProgram(member.Folder, member.Name, options: []));

    // The members can be killed, because etcd has written to disk everything that it acknowledged. After SIGTERM, the last member would wait several seconds
    // for another member to take over.
    private static ChildProgram DescribeProgram(string folder, string name, string[] options) =>
        new(name, "etcd", options, Environment, Path.Combine(folder, $"{name}.log"))
        {
            StopsByKill = true,
            Identity = ["--data-dir", Path.Combine(folder, name)],
        };

    public string LogFile(EtcdMember member) => _files.LogOf(member.Name);

    /// <summary>Waits until the members have elected a leader. Throws after a minute, quoting a member's log.</summary>
    public async Task WaitForLeaderAsync(CancellationToken cancel)
    {
        if (!await new PollTimer(ReadyWithin, _time).WaitUntilAsync(IsAnyHealthyAsync, cancel))
        {
            throw NotReadyRefusal("etcd", LogFile(members[0]));
        }

        async Task<bool> IsAnyHealthyAsync() => (await Task.WhenAll(members.Select(member => IsHealthyAsync(member, cancel)))).Contains(true);
    }

    /// <summary>Waits until one member is connected to a majority. Throws after a minute, quoting its log.</summary>
    internal async Task WaitForMemberAsync(EtcdMember member, CancellationToken cancel)
    {
        if (!await new PollTimer(ReadyWithin, _time).WaitUntilAsync(() => IsHealthyAsync(member, cancel), cancel))
        {
            throw NotReadyRefusal(member.Name, LogFile(member));
        }
    }

    /// <summary>Whether a member answers and is connected to a majority of the members.</summary>
    public async Task<bool> IsHealthyAsync(EtcdMember member, CancellationToken cancel)
    {
        try
        {
            using var deadline = new AnswerDeadline(AnswerWithin, cancel);
            var access = Access;
            var handler = PrivateCa.Handler(access.Ca);
            handler.SslOptions.ClientCertificates = [EtcdCertificates.LoadClient(access)];
            using var http = new HttpClient(handler);
            var health = await http.GetStringAsync(new Uri($"https://{member.Address}:{Ports.EtcdClient}/health"), deadline.Token);
            return health.Contains("\"true\"", StringComparison.Ordinal);
        }
        catch (Exception away)
            when (away is HttpRequestException or IOException or CryptographicException
                || (away is OperationCanceledException && !cancel.IsCancellationRequested)
            )
        {
            return false;
        }
    }

    private string[] BuildOptions(EtcdMember member)
    {
        var client = $"https://{member.Address}:{Ports.EtcdClient}";
        var peer = PeerUrl(member);
        var allPeers = string.Join(',', members.Select(other => $"{other.Name}={PeerUrl(other)}"));
        return
        [
            .. Option("name", member.Name),
            .. Option("data-dir", _files.DataOf(member.Name)),
            .. Option("logger", "zap"),
            .. Option("log-outputs", "stderr"),
            .. Option("log-level", "warn"),
            .. Option("listen-client-urls", client),
            .. Option("advertise-client-urls", client),
            .. Option("listen-peer-urls", peer),
            .. Option("initial-advertise-peer-urls", peer),
            .. Option("initial-cluster", allPeers),
            .. Option("initial-cluster-token", cluster.Value),
            .. TlsOptions(prefix: ""),
            .. TlsOptions(prefix: "peer-"),
            .. Option("heartbeat-interval", "50"),
            // All members are on one machine, so a lost leader is replaced within a second.
            .. Option("election-timeout", "500"),
        ];

        string[] TlsOptions(string prefix) =>
            [
                $"--{prefix}client-cert-auth",
                .. Option($"{prefix}trusted-ca-file", _files.Authority),
                .. Option($"{prefix}cert-file", _files.CertificateOf(member.Name)),
                .. Option($"{prefix}key-file", _files.KeyOf(member.Name)),
            ];

        static string[] Option(string name, string value) => [$"--{name}", value];
    }

    private static RefusalException NotReadyRefusal(string name, string log)
    {
        var lastLines = string.Join('\n', LogTail.Read(log, 5));
        return new($"{name} was not ready within {ReadyWithin.TotalSeconds:0} s. The end of {log}:\n{lastLines}");
    }

    private static string PeerUrl(EtcdMember member) => $"https://{member.Address}:{Ports.EtcdPeer}";
}
