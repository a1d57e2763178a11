using System.CommandLine;
using System.Net;
using Microsoft.Extensions.Logging;
using Strongroom.AdminCli.Certificates;
using Strongroom.AdminCli.Kms;
using Strongroom.AdminCli.Monitoring;
using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Vault;
using Strongroom.AdminCli.WebConsole;
using Strongroom.AdminCli.Xks;
using Strongroom.Aws.Serving;
using Strongroom.Deployment;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Status;
using Strongroom.Deployment.Supervision;
using Strongroom.Deployment.Usage;
using Strongroom.Kms;
using Strongroom.ServiceHost;
using Strongroom.Xks;

namespace Strongroom.AdminCli.Supervision;

/// <summary>
/// <c>strongroom serve</c> runs the endpoint with the CloudHSM API, the KMS, the XKS proxy and Vault's API. The supervisor starts it. All of this is in one
/// process, because both the endpoint and Vault's API use the same KMS.
/// </summary>
internal static class ServeCommand
{
    public static Command Create()
    {
        var serve = CommandLineOptions.Command(
            "serve",
            "Run the servers for AWS's and Vault's clients. The supervisor starts this.",
            "strongroom serve --dir .strongroom",
            RunAsync,
            CommandLineOptions.Directory
        );
        serve.Hidden = true;
        return serve;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        using var factory = ProcessLog.Create();
        using var kms = new KmsServer(cancelled => KmsCommand.SetupAsync(layout, cancelled), factory.CreateLogger("kms"), TimeProvider.System);
        var calls = new CallCounters();
        var (xks, vault) = (XksCommand.Server(layout, factory, calls), VaultCommand.Server(layout, kms, factory, calls));
        var usage = new UsageMeter(layout, TimeProvider.System, factory.CreateLogger("usage"));
        var health = new ServersHealth(kms, xks, vault, TimeProvider.System);
        var metrics = new MetricsServer(() => AddressOf(layout, xks), calls, health, () => BackupCheck.Run(layout, TimeProvider.System.GetUtcNow()), factory)
        {
            Certificates = new(new CertificateTable(layout).MetricsAsync, TimeSpan.FromMinutes(1), [], TimeProvider.System),
        };
        var addresses = new HsmAddresses(layout);
        EndpointService? served = null;
        var console = new ConsoleCalls(layout, () => served!.Apis, calls, factory.CreateLogger("console"), TimeProvider.System);
        using var endpoint = new EndpointService(
            layout,
            [kms],
            health.ReportAsync,
            stop =>
                Task.WhenAll(
                    kms.RunAsync(stop),
                    xks.RunAsync(stop),
                    vault.RunAsync(stop),
                    usage.RunAsync(stop),
                    metrics.RunAsync(stop),
                    console.RunAsync(stop),
                    addresses.RunAsync(factory.CreateLogger("addresses"), stop)
                ),
            kms.Wake,
            factory,
            TimeProvider.System,
            calls
        );
        served = endpoint;
        await new ServersProcess(layout, endpoint, factory.CreateLogger("servers")).RunAsync();
        return 0;
    }

    // A deployment may have an external key store proxy but no endpoint. Without both, the metrics of its backups are served beside those of its first HSM.
    private static IPAddress? AddressOf(Layout layout, XksServer xks) =>
        new EndpointFiles(layout).Read() is { } endpoint
            ? IPAddress.Parse(endpoint.Address)
            : xks.Address ?? DeploymentFile.Read(layout).Hsms.Select(hsm => IPAddress.Parse(hsm.Address)).FirstOrDefault();
}
