using System.Net;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Serving;
using Strongroom.Deployment.Certificates;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.KmipServing;
using Strongroom.Deployment.Servers;
using Strongroom.Deployment.Status;
using Strongroom.Deployment.Supervision;
using Strongroom.Deployment.Usage;
using Strongroom.Kmip;
using Strongroom.Kms;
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
    public static async Task RunAsync(Layout layout, ILoggerFactory loggers, TimeProvider time, CancellationToken stop)
    {
        using var kms = new KmsServer(new KmsConfiguration(layout, time).ReadAsync, loggers.CreateLogger("kms"), time);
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
        var (clusters, calls) = (new ClusterControl(layout), new CallCounters());
        using var endpoint = new EndpointService(layout, [kms], loggers, time, calls) { Development = development };
        var xks = new XksServer(
            XksSetup.FileOf(layout),
            (cluster, cancel) => clusters.ClientOptionsAsync(clusters.Find(cluster), cancel),
            loggers,
            time,
            calls
        );
        var vault = new VaultServer(VaultSetup.FileOf(layout), new EndpointFiles(layout).Folder, kms, loggers, time, calls) { Versions = kms.Versions };
        var kmip = new KmipServer(KmipSetup.FileOf(layout), new EndpointFiles(layout).Folder, kms, calls, loggers.CreateLogger("kmip"), time);
        var health = new ServersHealth(kms, xks, vault, kmip, time);
        var certificates = new CertificateTable(layout, new ConsoleFiles(layout).Certificates);
        var metrics = new MetricsServer(() => AddressOf(layout, xks), calls, health, () => BackupCheck.Run(layout, time.GetUtcNow()), loggers, time)
        {
            Certificates = new(cancel => MetricsServer.ReadCertificatesAsync(certificates, cancel), TimeSpan.FromMinutes(1), [], time),
        };

        // Open the socket before the servers read any file. A command that changes a file and finds no listener then knows that the change will be read.
        using var socket = new SupervisorSocket(layout.ServersSocket, AnswerAsync, loggers.CreateLogger("servers"));
        await Task.WhenAll(
            socket.ServeAsync(stop),
            endpoint.RunAsync(stop),
            kms.RunAsync(stop),
            xks.RunAsync(stop),
            vault.RunAsync(stop),
            kmip.RunAsync(stop),
            new KmipCertificateDates(layout).RunAsync(() => kms.KmipClients, loggers.CreateLogger("kmip"), time, stop),
            new UsageMeter(layout, time, loggers.CreateLogger("usage")).RunAsync(stop),
            development is null ? metrics.RunAsync(stop) : Task.CompletedTask, // its port is fixed
            new ConsoleCalls(layout, () => endpoint.Apis, calls, loggers.CreateLogger("console"), time).RunAsync(stop),
            new HsmAddresses(layout).RunAsync(loggers.CreateLogger("addresses"), stop)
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
