using System.Text;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Hsms.Pool;

/// <summary>
/// Creates and deletes HSMs on other machines, with the same commands that a person would type there. The clusters of these HSMs have their records in etcd.
/// hosts.json lists the unfinished steps, so that an interrupted step is repeated.
/// </summary>
public sealed class PoolHosts(Layout layout, TimeProvider time)
{
    private readonly PoolFile _file = new(layout);

    /// <exception cref="RefusalException">hosts.json can't be read.</exception>
    public PoolRecord Read() => _file.Read();

    /// <summary>Adds a machine, or changes the machine with the same address. The machine must answer first.</summary>
    public async Task AddAsync(PoolHost host, CancellationToken cancel)
    {
        RequireUsableCluster(host);
        await host.RunAsync("strongroom --version", input: "", cancel);
        _file.Change(record => record with { Hosts = [.. record.Hosts.Where(listed => listed.Address != host.Address), host] });
    }

    /// <exception cref="RefusalException">The machine is not in the pool, or has HSMs.</exception>
    public void Remove(string address) =>
        _file.Change(record =>
        {
            if (record.Hsms.FirstOrDefault(hsm => hsm.Host == address) is { } used)
            {
                throw new RefusalException($"{address} has {used.Hsm} of {used.Cluster}: delete that HSM first.");
            }

            if (record.Hosts.All(host => host.Address != address))
            {
                throw new RefusalException($"There is no machine {address} in the pool.");
            }

            return record with
            {
                Hosts = [.. record.Hosts.Where(host => host.Address != address)],
            };
        });

    /// <summary>Returns the HSM's machine, or else a free one in the zone. Null means the local machine.</summary>
    public PoolHost? Choose(string hsm, string cluster, string zone)
    {
        var record = Read();
        bool HasHsmOfCluster(PoolHost host) => record.Hsms.Any(placed => placed.Host == host.Address && placed.Cluster == cluster);
        return HostOf(hsm) ?? record.Hosts.FirstOrDefault(host => host.Zone == zone && !HasHsmOfCluster(host));
    }

    /// <summary>The machine that has an HSM. Null if this is the local machine.</summary>
    public PoolHost? HostOf(string hsm)
    {
        var record = Read();
        var placement = record.Hsms.FirstOrDefault(placed => placed.Hsm == hsm);
        return placement is null ? null : record.Hosts.First(host => host.Address == placement.Host);
    }

    /// <summary>Creates an HSM on the machine and joins it. No admin approves, so auto-join must be on.</summary>
    public async Task JoinAsync(
        PoolHost host,
        DeployedCluster cluster,
        string hsm,
        IReadOnlyList<string> etcdMembers,
        string ceremony,
        CancellationToken cancel
    )
    {
        _file.Change(record =>
            record.Hsms.Any(placed => placed.Hsm == hsm) ? record : record with { Hsms = [.. record.Hsms, new PoolHsm(hsm, cluster.Cluster, host.Address)] }
        );

        var usesFips = new ClusterControl(layout).Hsms(cluster).Any(own => FipsFiles.Of(layout, own.Id) is not null);

        string[] hsmOptions = ["--cluster", cluster.Cluster, "--hsm", hsm, "--zone", host.Zone, "--address", host.Address];
        string[] tlsFiles = ["--etcd-ca", host.EtcdCa, "--etcd-cert", host.EtcdCertificate, "--etcd-key", host.EtcdKey];
        string[] etcdOptions = ["--etcd-endpoints", string.Join(',', etcdMembers), .. tlsFiles];
        string[] fipsOption = usesFips ? ["--machine-fips-module"] : [];
        string[] enroll = ["strongroom", "hsm", "enroll", "--dir", host.Directory, .. hsmOptions, .. etcdOptions, .. fipsOption];

        // `hsm enroll` writes a file and `hsm join` reads one. The scripts pass these through stdout and stdin.
        var application = await host.RunAsync(
            $"f=$(mktemp -d) && {ShellLine(enroll)} --out \"$f/application\" >&2 && cat \"$f/application\"; s=$?; rm -rf \"$f\"; exit $s",
            input: "",
            cancel
        );
        var sent = SentFile.Parse(Encoding.UTF8.GetBytes(application), $"The application of {host.Address}", SentJson.Default.SentApplication);
        var admission = await new HostAdmission(layout, ProgressReport.Ignored, time).CreateAdmissionAsync(
            sent,
            ceremony,
            passphrase: default,
            credentials: [],
            cancel
        );
        var text = SentFile.Serialize(admission, SentJson.Default.SentAdmission);
        await host.RunAsync(
            $"f=$(mktemp) && cat >\"$f\" && {ShellLine("strongroom", "hsm", "join", "--dir", host.Directory)} \"$f\" --sha256 $(sha256sum <\"$f\" | cut -c 1-64) >&2; s=$?; rm -f \"$f\"; exit $s",
            text,
            cancel
        );
    }

    /// <summary>Makes an HSM destroy its keys, and returns its receipt.</summary>
    public static async Task<ReadOnlyMemory<byte>> EraseAsync(PoolHost host, string hsm, CancellationToken cancel)
    {
        var leave = ShellLine("strongroom", "hsm", "leave", "--dir", host.Directory, hsm);
        var script = $"f=$(mktemp -d) && {leave} --out \"$f/receipt\" >&2 && base64 -w 0 \"$f/receipt\"; s=$?; rm -rf \"$f\"; exit $s";
        return Convert.FromBase64String(await host.RunAsync(script, input: "", cancel));
    }

    /// <summary>Deletes the remaining files of an HSM that is no longer in the cluster.</summary>
    public async Task DeleteAsync(PoolHost host, string cluster, string hsm, CancellationToken cancel)
    {
        var delete = ShellLine("strongroom", "cluster", "delete", "--dir", host.Directory, cluster, "--yes");
        var hostListsHsm = $"grep -qs {ShellLine(hsm)} {ShellLine(host.Directory + "/strongroom.json")}";
        await host.RunAsync($"if {hostListsHsm}; then {delete} >&2; fi", input: "", cancel);
        _file.Change(record => record with { Hsms = [.. record.Hsms.Where(placed => placed.Hsm != hsm)] });
    }

    /// <summary>Clusters in etcd whose HSMs wait for a passphrase. The API can't type a passphrase, so it creates no HSMs for these clusters.</summary>
    public DeployedCluster[] PassphraseClusters => [.. ClustersInEtcd.Where(NeedsPassphrase)];

    private IEnumerable<DeployedCluster> ClustersInEtcd => DeploymentFile.Read(layout).Clusters.Where(cluster => new ClusterStore(layout, cluster).IsEtcd);

    private bool NeedsPassphrase(DeployedCluster cluster) => new ClusterControl(layout).RootOfTrust(cluster) != RootsOfTrust.InFile;

    // Refuses a new machine if all clusters in etcd need a passphrase, because the API could create no HSM on it.
    private void RequireUsableCluster(PoolHost host)
    {
        if (PassphraseClusters is [var cluster, ..] && ClustersInEtcd.All(NeedsPassphrase))
        {
            throw new RefusalException(
                $"The HSMs of {cluster.Cluster} wait for a passphrase after every start, which the CloudHSM API can't type on {host.Address}.",
                Problem.PassphraseNeeded,
                $"hsm enroll --cluster {cluster.Cluster} --zone {host.Zone} --address {host.Address} --root-of-trust passphrase"
            );
        }
    }

    private static string ShellLine(params string[] words) => string.Join(' ', words.Select(ShellWord.Quote));
}
