using System.Net;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.XksServing;

namespace Strongroom.Deployment.Machines.LoadBalancer;

/// <summary>Writes the targets for prometheus.yml, for any kind of store.</summary>
public sealed class PrometheusTargets(Layout layout)
{
    public async Task<string> ReadAsync(CancellationToken cancel) =>
        MachineList.Find(layout) is null ? ReadWithoutMachineList() : (await BalancerConfiguration.ReadAsync(layout, cancel)).FormatForPrometheus();

    private static string FormatScrapeJob(string name, int port, IEnumerable<IPAddress> addresses) =>
        $"  - job_name: {name}\n    static_configs:\n"
        + string.Concat(addresses.Select(address => $"      - {{ targets: [\"{new IPEndPoint(address, port)}\"] }}\n"));

    // With SQLite or the operator's etcd, the HSMs know each other, but nothing records the servers' addresses.
    private string ReadWithoutMachineList()
    {
        var hsms = DeploymentFile.Read(layout).Hsms;
        if (hsms is [])
        {
            throw new RefusalException($"There is no cluster in {layout.Root}.", Problem.NoCluster);
        }

        var elsewhere = hsms.GroupBy(hsm => hsm.Cluster)
            .SelectMany(ofCluster => KnownCluster.FindRemoteHsms(layout, [.. ofCluster]))
            .Select(place => IPAddress.Parse(place.Address))
            .ToArray();
        var local = Array.ConvertAll(hsms, hsm => IPAddress.Parse(hsm.Address));
        var note = elsewhere is [] ? "" : "# Add the servers of the other machines to the job strongroom-servers.\n";
        return $"{note}scrape_configs:\n"
            + FormatScrapeJob("strongroom", HsmAddress.MetricsPort, local.Concat(elsewhere))
            + FormatScrapeJob("strongroom-servers", EndpointRecord.MetricsPort, [FindServersAddress(local[0])]);
    }

    // Returns the address of the servers' metrics: the endpoint's, or else the XKS proxy's, or else the first HSM's.
    // Prometheus can't connect to a wildcard address, so the HSM's address replaces that.
    private IPAddress FindServersAddress(IPAddress firstHsm)
    {
        var listens = new EndpointFiles(layout).Read()?.Listens;
        if (listens is null && XksSetup.FileOf(layout).Read() is { } proxy)
        {
            listens = IPEndPoint.Parse(proxy.Listens);
        }

        var address = listens?.Address ?? firstHsm;
        return address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any) ? firstHsm : address;
    }
}
