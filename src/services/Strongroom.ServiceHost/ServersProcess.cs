using System.Net;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Logging;
using Strongroom.Aws.Records;
using Strongroom.Aws.Serving;
using Strongroom.Deployment.Apps;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Certificates;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.MachineChanges;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers;
using Strongroom.Deployment.Status;
using Strongroom.Deployment.Trail;
using Strongroom.Files;
using Strongroom.Kmip;
using Strongroom.Kms;
using Strongroom.Kms.Maintenance;
using Strongroom.ServiceHost.ConsoleApis;
using Strongroom.ServiceHost.Development;
using Strongroom.ServiceHost.KmsHosting;
using Strongroom.ServiceHost.Monitoring;
using Strongroom.Vault;
using Strongroom.WebConsole;
using Strongroom.Xks;

namespace Strongroom.ServiceHost;

/// <summary>
/// Runs the endpoint with the CloudHSM API, the KMS, the XKS proxy, Vault's API and KMIP, and reports their state on servers.sock. They share one process,
/// because they use the same KMS.
/// </summary>
public static class ServersProcess
{
    // How many commands can change the deployment's records at the same time. Further ones wait.
    private const int MaxChanges = 256;

    public static async Task RunAsync(Layout layout, ILoggerFactory loggers, TimeProvider time, CancellationToken stop)
    {
        using var kms = new KmsServer(new KmsConfiguration(layout).ReadAsync, loggers.CreateLogger("kms"), time)
        {
            Records = new EndpointFiles(layout).Records,
        };
        await RunAsync(layout, kms, null, loggers, time, stop);
    }

    internal static async Task RunAsync(
        Layout layout,
        KmsServer kms,
        DevelopmentRun? development,
        ILoggerFactory loggers,
        TimeProvider time,
        CancellationToken stop
    )
    {
        var (clusters, calls, files, log) = (new ClusterControl(layout), new CallCounters(), new EndpointFiles(layout), loggers.CreateLogger("servers"));
        var (records, loops) = (files.Records, new WatchedLoops(log, TimeProvider.System));
        using var logged = kms.Calls = new CallLog(new TrailFolders(layout).Prepare, time);
        var trail = new TrailService(layout, logged, loggers.CreateLogger("trail"), time);
        using var endpoint = new EndpointService(layout, [kms], loggers, time, calls) { Development = development, Calls = logged };
        var xks = new XksServer(
            XksSetup.FileOf(layout),
            records,
            (cluster, cancel) => clusters.ClientOptionsAsync(clusters.Find(cluster), cancel),
            loggers,
            time,
            calls
        )
        {
            Calls = logged,
        };
        var vault = new VaultServer(records, () => files.Read() is { PlainHttp: false } own ? own.Listens.Address : null, kms, loggers, time, calls)
        {
            Versions = kms.Versions,
            Calls = logged,
        };
        var kmip = new KmipServer(records, () => files.AddressOf(ServiceSettings.Kmip), kms, calls, loggers.CreateLogger("kmip"), time) { Calls = logged };
        var health = new ServersHealth(kms, xks, vault, kmip, loops, time);
        var certificates = new CertificateTable(layout, new ConsoleFiles(layout).Certificates);
        var metrics = new MetricsServer(() => AddressOf(layout, xks), calls, health, () => BackupCheck.Run(layout, time.GetUtcNow()), loggers, time)
        {
            Certificates = new(cancel => MetricsServer.ReadCertificatesAsync(certificates, cancel), TimeSpan.FromMinutes(1), [], time),
        };

        // Open the sockets before the servers read any file. A command that changes a file and finds no listener then knows that the change will be read.
        // Servers that have only the last socket are of an earlier release.
        using var changes = new UnixSocketServer(layout.RecordsSocket, backlog: MaxChanges);
        using var maintenance = new UnixSocketServer(layout.KmsSocket, backlog: MaxChanges);
        using var socket = new SupervisorSocket(layout.ServersSocket, AnswerAsync, log);
        using var member = new MachineKeeper(layout, loggers.CreateLogger("machines"));
        var clock = new ClockWatch(layout);
        kms.FindClockFault = () => clock.Fault;
        var (keeper, requests) = (records.Keeper!, new IdentityRequests(layout, time));
        await loops.RunAsync(
            stop,
            [
                .. trail.Loops,
                ("answering commands", socket.ServeAsync),
                ("taking changes", ending =>
                    changes.ServeAsync(
                        (connection, cancel) => RecordSocket.AnswerAsync(keeper, requests.Run, connection, cancel),
                        MaxChanges,
                        failed => log.CommitNotAnswered(failed.Message),
                        ending
                    )
                ),
                ("taking repairs of the KMS", ending =>
                    maintenance.ServeAsync(
                        (connection, cancel) => MaintenanceSocket.AnswerAsync(kms, new KmsFiles(layout).Folder, () => trail.Failures, connection, cancel),
                        MaxChanges,
                        failed => log.CommitNotAnswered(failed.Message),
                        ending
                    )
                ),
                ("following the records", new RecordFollower(layout, time, log).RunAsync),
                ("sharing settings", new SettingFollower(layout, kms, log).RunAsync),
                ("keeping the member of etcd", member.RunAsync),
                ("comparing the machines' clocks", clock.RunAsync),
                ("answering other machines", new MachineServer(layout, member, cancel => AnswerAsync(SupervisorVerb.Report, cancel), loggers, time).RunAsync),
                ("ending replaced access keys", new ReplacedKeys(layout, time).RunAsync),
                ("the endpoint", endpoint.RunAsync),
                ("the KMS", kms.RunAsync),
                ("the external key store proxy", xks.RunAsync),
                ("the server for Vault's clients", vault.RunAsync),
                ("the KMIP server", kmip.RunAsync),
                ("noting the KMIP clients' dates", ending =>
                    new KmipCertificateDates(layout).RunAsync(() => kms.KmipClients, loggers.CreateLogger("kmip"), time, ending)
                ),
                ("measuring use", new UsageMeter(layout, time, loggers.CreateLogger("usage")).RunAsync),
                ("serving metrics", ending => development is null ? metrics.RunAsync(ending) : Task.CompletedTask), // its port is fixed
                ("answering the console", new ConsoleCalls(layout, () => endpoint.Apis, calls, logged, loggers.CreateLogger("console"), time).RunAsync),
                ("following the HSMs' addresses", ending => new HsmAddresses(layout).RunAsync(loggers.CreateLogger("addresses"), ending)),
            ]
        );

        async Task<ChildReport[]> AnswerAsync(SupervisorVerb verb, CancellationToken cancel)
        {
            if (verb == SupervisorVerb.Reload)
            {
                endpoint.Reload();
                kms.Wake();
            }

            var others = await health.ReportAsync(cancel);
            return endpoint.Report is { } own ? [own, .. others] : [.. others];
        }
    }

    // A deployment may have an external key store proxy but no endpoint. Without both, the metrics of its backups are served beside those of its first HSM.
    private static IPAddress? AddressOf(Layout layout, XksServer xks) =>
        new EndpointFiles(layout).Read() is { } endpoint
            ? IPAddress.Parse(endpoint.Address)
            : xks.Address ?? DeploymentFile.Read(layout).Hsms.Select(hsm => IPAddress.Parse(hsm.Address)).FirstOrDefault();
}
