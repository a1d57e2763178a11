using System.Net;
using System.Text;
using Strongroom.Aws.Records;
using Strongroom.Aws.Serving;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Deployment.Machines.LoadBalancer;

/// <summary>Writes the configuration of other programs for the present machines.</summary>
public sealed class BalancerConfiguration(Layout layout, Machine[] machines)
{
    private static readonly TimeSpan ListedWithin = TimeSpan.FromSeconds(30);

    /// <summary>Reads the machines, after waiting until the list has this machine and its KMS server.</summary>
    /// <remarks>Just after a restore or a new KMS, the list lacks them. A balancer would then have no server.</remarks>
    public static async Task<BalancerConfiguration> ReadAsync(Layout layout, CancellationToken cancel)
    {
        var list = MachineList.Require(layout);
        var hasKms = new KmsFiles(layout).Read()?.Cluster == list.Cluster.Cluster;
        for (var poll = new PollTimer(ListedWithin); !poll.IsOver; await poll.PauseAsync(cancel))
        {
            var members = Array.FindAll(list.Read(), machine => machine.Stage == MachineStage.Member);
            bool IsComplete(Machine own) => !hasKms || own.KmsServer is not null;
            if (members.Where(list.IsOwn).Any(IsComplete))
            {
                return new(layout, members);
            }
        }

        throw new RefusalException($"The cluster's list of machines does not have {list.Member.Name} and its servers yet.", OwnCommand.In(layout, "status"));
    }

    /// <summary>
    /// Returns an HAProxy configuration that passes TLS through. HAProxy notices a lost machine within two seconds, and
    /// closes the connections to it, so that clients retry elsewhere. The health checks outlast an election in etcd.
    /// Otherwise, one machine's failure would take all servers out.
    /// </summary>
    /// <param name="bind">The address on which HAProxy listens; null for all.</param>
    public string FormatForHaproxy(IPAddress? bind)
    {
        var files = new EndpointFiles(layout);
        var endpoint = files.Read() ?? throw EndpointFiles.NoEndpointRefusal(layout);
        var proxy = ListedProxies.ReadNetworks(files.Records.ReadNewest()) is [] ? "" : " send-proxy-v2";
        var text = new StringBuilder(
            $"""
            global
                # If root starts HAProxy, it continues as nobody. Other users can't switch, so they must have USER set.
                presetenv USER root
                .if streq("$HOME",/var/lib/haproxy)
                    # HAProxy's container image starts it as the user haproxy.
                .elif streq("$USER",root)
                    user nobody
                    gid 65534
                .endif

                # After a reload, the old process checks no server. So it must not keep its connections.
                hard-stop-after 5s

            defaults
                mode tcp
                timeout connect 1s
                timeout check 3s
                timeout client 1h
                timeout server 1h
                retries 2
                option redispatch 1
                default-server check port {EndpointRecord.MetricsPort} inter 500ms fall 2 rise 1 on-marked-down shutdown-sessions{proxy}

            """
        );
        (string Name, int? Port)[] services =
        [
            ("kms", endpoint.Port),
            (ServiceSettings.Vault, files.AddressOf(ServiceSettings.Vault)?.Port),
            (ServiceSettings.Kmip, files.AddressOf(ServiceSettings.Kmip)?.Port),
        ];
        foreach (var (name, port) in services.Where(service => service.Port is not null))
        {
            text.AppendJoin('\n', ["", $"listen {name}", $"    bind {bind}:{port}", $"    option httpchk GET {WatchedServer.HealthPath}/{name}", ""]);
            var servers = machines.Where(machine => machine.KmsServer is not null);
            text.AppendJoin("", servers.Select(machine => $"    server {machine.Name} {machine.Address}:{port}\n"));
        }

        return text.ToString();
    }

    public string FormatForPrometheus()
    {
        return $"scrape_configs:\n{Job("strongroom", HsmAddress.MetricsPort)}{Job("strongroom-servers", EndpointRecord.MetricsPort)}";

        string Job(string name, int port) => $"  - job_name: {name}\n    static_configs:\n" + string.Concat(machines.Select(machine => Target(machine, port)));

        static string Target(Machine machine, int port) =>
            $"      - {{ targets: [\"{new IPEndPoint(IPAddress.Parse(machine.Address), port)}\"], labels: {{ machine: \"{machine.Name}\" }} }}\n";
    }
}
